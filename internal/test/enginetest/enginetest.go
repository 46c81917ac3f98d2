// Package enginetest has engines with deliberate bugs, for the tests of the checkers.
package enginetest

import (
	"reflect"
	"runtime"
	"slices"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/internal/sync"
)

// A Bug needs two threads to show. The zero Bug is none.
type Bug string

const (
	LateRegistration Bug = "a reader registers after it has taken its timestamp"
	LostReader       Bug = "the last reader of a timestamp deletes the count of a new one"
	LostRelease      Bug = "two readers decrement a count only once"
	EarlyPublication Bug = "a commit is visible before it is applied"
	LateClock        Bug = "the horizon reads the clock after the readers"
	StaleCache       Bug = "the horizon is cached although a reader has just ended"

	// LateList needs Options.Lists, and so is not among Bugs.
	LateList Bug = "the list reads the clock after the readers"
)

// Bugs lists all of them.
var Bugs = []Bug{LateRegistration, LostReader, LostRelease, EarlyPublication, LateClock, StaleCache}

// Options describe an engine. The zero value is a correct one with an exact horizon and no limit.
type Options struct {
	Bug       Bug
	Lags      bool   // Discardable returns the result of its previous call
	OneWriter bool   // Begin panics while another transaction is open
	Lists     bool   // it has the method ListReaders
	Offset    uint64 // of the timestamps, if it lists
}

// New returns the manager of a new engine.
func (o Options) New() core.Manager {
	e := &engine{Options: o, readers: []int{0}}
	m := timestamp.Adapt(e)
	if o.Lists {
		m = timestamp.Adapt(lister{e})
	}
	if o.OneWriter {
		m = &oneWriter{SessionManager: m}
	}
	return core.SessionsOnly{Design: m}
}

// EngineOf returns the engine behind a result of [Options.New].
func EngineOf(m core.Manager) timestamp.Engine {
	return m.(core.SessionsOnly).Design.(interface{ Adapted() reflect.Value }).Adapted().Interface().(timestamp.Engine)
}

type engine struct {
	Options
	mu      sync.Mutex
	readers []int // by timestamp; the last one is that of the latest commit
	inUse   []int // the timestamps that have readers, in order
	oldest  int   // no earlier timestamp has a reader
	cached  bool  // oldest is up to date
}

// gap lets other threads run if the engine has the bug.
func (e *engine) gap(bug Bug) {
	if e.Bug == bug {
		e.mu.Unlock()
		runtime.Gosched()
		e.mu.Lock()
	}
}

func (e *engine) StartRead() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	ts := len(e.readers) - 1
	e.gap(LateRegistration)
	e.setReaders(ts, e.readers[ts]+1)
	return uint64(ts)
}

func (e *engine) EndRead(ts uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	n := e.readers[ts] - 1
	if n == 0 {
		e.gap(LostReader)
	} else {
		e.gap(LostRelease)
	}
	e.setReaders(int(ts), n)
	e.cached = false
}

func (e *engine) setReaders(ts, n int) {
	e.readers[ts] = n
	if i, found := slices.BinarySearch(e.inUse, ts); n > 0 && !found {
		e.inUse = slices.Insert(e.inUse, i, ts)
	} else if n <= 0 && found {
		e.inUse = slices.Delete(e.inUse, i, i+1)
	}
}

func (e *engine) Commit(apply func(ts uint64)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	ts := len(e.readers)
	e.readers, e.cached = append(e.readers, 0), false
	e.gap(EarlyPublication)
	apply(uint64(ts))
}

func (e *engine) Discardable() uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.cached {
		return uint64(e.oldest)
	}
	previous := e.oldest
	if i := slices.IndexFunc(e.readers[e.oldest:], func(n int) bool { return n > 0 }); i >= 0 {
		e.oldest += i
		e.gap(StaleCache)
		e.cached = true
	} else {
		e.gap(LateClock)
		e.oldest = len(e.readers) - 1
	}
	if e.Lags {
		return uint64(previous)
	}
	return uint64(e.oldest)
}

func (e *engine) HorizonLags() bool { return e.Lags }
