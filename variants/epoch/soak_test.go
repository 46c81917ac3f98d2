package epoch

import (
	"errors"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/check/script"
)

var (
	soakRounds = flag.Int("rounds", 27, "minimum number of rounds of TestSoak")
	soak       = flag.Duration("soak", 0, "minimum duration of TestSoak and TestPruneIsSeen")
)

// soaked are sizes at which what is rare happens all the time.
var soaked = []Options{
	{Segment: 2, Block: 1, Fan: 2},
	{Segment: 16, Block: 1, Reclaim: Recycle},
	{Segment: 4, Block: 2, Cursors: 1, Fan: 2, Reclaim: Recycle},
	{Segment: 8, Block: 4, Cursors: 2, Fan: 4},
	{Segment: 64, Block: 16, Cursors: 4, Reclaim: Recycle},
	{Segment: 16, Block: 2, Cursors: 8, Fan: 2, Reclaim: Recycle},
	{Segment: 256, Block: 16, Cursors: 2, Fan: 2}, // so that few aborts are coded
	{Segment: 16, Block: 4, Cursors: 2, Fan: 2, Reclaim: Recycle, Clock: Hardware},
	{Segment: 64, Block: 16, Cursors: 4, Clock: Hardware},
}

// TestSoak runs the scripts of xbench check on those sizes, and then checks what each manager still holds.
// Even rounds take turns on one processor, and odd rounds run in parallel. With the sim tag, goroutines
// also yield at random accesses.
func TestSoak(t *testing.T) {
	const workers, guardsEach = 4, 4
	scripts := []string{"stress/everything", "stress/guards", "stress/prunes"}
	rounds, ops := 0, 0
	for began := time.Now(); rounds < *soakRounds || time.Since(began) < *soak; rounds++ {
		o, seed := soaked[rounds%len(soaked)], uint64(rounds)
		m := With(o)
		calls, err := soakRound(m, scripts[rounds/len(soaked)%len(scripts)], workers, 64<<(rounds%5), seed)
		if err != nil || calls == 0 {
			t.Fatalf("%+v, round %d: %d operations, error %v", o, rounds, calls, err)
		}
		for x, ok := m.OldestActive(); ok && err == nil; x, ok = m.OldestActive() {
			err = m.Rollback(x) // a refused group leaves its members active
		}
		if err = errors.Join(err, soakEnds(m, workers*guardsEach)); err != nil {
			t.Fatalf("%+v, round %d: %v", o, rounds, err)
		}
		ops += calls
	}
	t.Logf("%d operations in %d rounds", ops, rounds)
}

// soakRound lets each worker do so many actions of a script, and judges the history.
func soakRound(m *Manager, name string, workers, actions int, seed uint64) (ops int, err error) {
	r := script.Record(m, workers, 0, seed)
	if r.Cast(script.Named(name), m); seed%2 == 0 {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
		r.TakeTurns()
	}
	if err := r.Run(1, func(w *script.Worker) {
		for range actions {
			w.Act()
		}
	}); err != nil {
		return 0, err
	}
	for _, w := range r.Workers {
		w.Finish()
		w.Pause()
	}
	ops, _, err = script.Judge(r)
	return ops, err
}

// One prune covers more segments than a compaction sweeps.
func TestLogEndsCompactAfterManyAborts(t *testing.T) {
	for _, o := range soaked {
		m := With(o)
		var err error
		for range 500 {
			err = errors.Join(err, m.Rollback(m.Begin()))
		}
		if err = errors.Join(err, soakEnds(m, 0)); err != nil {
			t.Errorf("%+v: %v", o, err)
		}
	}
}

// soakEnds checks what is left of a manager when nobody wants anything of it, and
// at most so many guards were held at a time.
func soakEnds(m *Manager, guards uint64) error {
	m.PruneAborted(m.PeekNext())
	// Each new segment pays for a bounded part of the compaction, including the sweep of this prune. So the log
	// needs up to as many new xids as it has had.
	fourSegments, last := 8*uint64(m.halfSegment), core.None
	for left := uint64(m.PeekNext()) + fourSegments + 2*slotCost*uint64(m.guards.Len()); left > 0; left-- {
		x := m.Begin()
		if err := m.Commit(x); err != nil {
			return err
		}
		// Begin may switch to another cursor if the Go runtime moves this goroutine or its stack. With the hardware
		// clock, the seals of the abandoned block then need a frame until the next compaction.
		if x != last+1 {
			left = max(left, fourSegments)
		}
		last = x
	}
	if x, ok := m.OldestActive(); ok {
		return fmt.Errorf("at the end %d is active", x)
	}
	if x, ok := m.OldestRequired(); ok || x != m.PeekNext() {
		return fmt.Errorf("at the end the horizon is %d, %v; the bound is %d", x, ok, m.PeekNext())
	}
	if _, excluded := m.CheckpointExcluded(); slices.ContainsFunc(excluded, func(x core.Xid) bool { return m.Status(x) != core.Reserved }) {
		return fmt.Errorf("at the end a checkpoint leaves out %v", excluded)
	}
	if n := m.log.Usage().Long; n != 0 {
		return fmt.Errorf("at the end the log lists %d long transactions", n)
	}
	slots := 4*guards + 2*uint64(placesFor(runtime.GOMAXPROCS(0)))
	for _, c := range m.Counters() {
		most, bounded := map[string]uint64{
			"segments-held": 4, "frames-held": 0, "outcomes-held": 0, "gaps": 20, "prunes-waiting": 0, "guard-slots": slots, "owner-slots": slots,
		}[c.Name]
		if bounded && c.Value > most {
			return fmt.Errorf("at the end %s is %d, want %d at most", c.Name, c.Value, most)
		}
	}
	return nil
}
