package pipeline

import (
	"errors"
	"fmt"
	"maps"
	"slices"
)

// stopped is a flag in Engine.latest. A commit reads it with its timestamp, so the check costs no further load.
const stopped = 1 << 63

// A failure is a commit whose step or apply did not return.
type failure struct {
	ts    uint64
	cause error
}

// abandon ends the commit ts, whose apply has not returned. recovered is the result of recover, and so can have any
// type. The panic or Goexit continues afterwards.
func (e *Engine) abandon(ts uint64, recovered any) {
	switch p := recovered.(type) {
	case nil:
		e.stop(&failure{ts, errors.New("called runtime.Goexit")})
	case error:
		e.stop(&failure{ts, fmt.Errorf("panicked: %w", p)})
		panic(p)
	default:
		e.stop(&failure{ts, fmt.Errorf("panicked: %v", p)})
		panic(p)
	}
}

// stop makes every commit after f fail (I8).
func (e *Engine) stop(f *failure) {
	e.mu.Lock()
	defer e.mu.Unlock()
	known := e.failed.Write()
	if *known == nil {
		e.latest.Add(stopped) // only once, because a second addition would clear the flag
	}
	if *known == nil || f.ts < (*known).ts { // the commits between two failures cannot be published either
		*known = f
	}
	for _, ts := range slices.Sorted(maps.Keys(*e.asleep.Read())) { // the model checker needs a repeatable order
		e.failSleeper(ts)
	}
}

// failSleeper wakes the sleeper ts if it follows a failure, which means that it is unpublished. The caller holds mu.
func (e *Engine) failSleeper(ts uint64) {
	if f := *e.failed.Read(); f != nil && f.ts < ts {
		*(*e.asleep.Read())[ts].failed.Write() = true
		e.wake(ts)
	}
}

// panicStopped ends a commit that follows a failure.
func (e *Engine) panicStopped() {
	e.mu.Lock() // stop sets the flag before the failure, but both under mu
	f := *e.failed.Read()
	e.mu.Unlock()
	panic(fmt.Errorf("pipeline: the engine has stopped, because the commit at %d %w; "+
		"recover the store, and give Options.Recovered to a new engine", f.ts, f.cause))
}
