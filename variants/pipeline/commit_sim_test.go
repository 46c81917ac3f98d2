//go:build sim

package pipeline

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"xidlab/internal/sched"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// The kinds of commit in a program.
const (
	plain      = 'c'
	ordered    = 'o'
	refused    = 'x'
	applyFails = 'A' // in a Commit
	stepFails  = 'S'
)

// A journal is a store with a log. The rows of each commit are one word, which is set once they are complete.
type journal struct {
	*Engine
	logged   sync.Cell[uint64] // the timestamp of the last step, or the largest number after a failed one
	complete [8]atomic.Bool    // by timestamp

	firstFailed uint64
	outcomes    map[uint64]error // by timestamp; the panic of the commit, or nil
}

func (j *journal) fail(ts uint64) {
	j.firstFailed = min(j.firstFailed, ts)
	panic(errBadRow)
}

func (j *journal) commit(kind rune) {
	var own uint64 // stays 0 if the engine runs nothing
	step := func(ts uint64) error {
		own = ts
		j.complete[ts].Store(kind == refused) // also lets other threads run
		last := j.logged.Write()
		if *last >= ts {
			panic(fmt.Sprintf("the step of %d follows that of %d", ts, *last))
		}
		switch *last = ts; kind {
		case refused:
			return errConflict
		case stepFails:
			*last = math.MaxUint64
			j.fail(ts)
		}
		return nil
	}
	apply := func(ts uint64) {
		own = ts
		if j.complete[ts].Swap(kind != applyFails) {
			panic(fmt.Sprintf("%d writes rows, although it was refused", ts))
		}
		if kind == applyFails {
			j.fail(ts)
		}
	}
	outcome := panicOf(func() {
		if kind == plain || kind == applyFails {
			j.Commit(apply)
		} else if err := j.CommitOrdered(step, apply); errors.Is(err, errConflict) != (kind == refused) {
			panic(fmt.Sprintf("the commit %c returns %v", kind, err))
		}
		if visible := j.visible.Load(); own == 0 || visible < own {
			panic(fmt.Sprintf("the commit %d returns while %d is visible", own, visible))
		}
	})
	if outcome != nil && !errors.Is(outcome, errBadRow) {
		panic(outcome)
	}
	if own != 0 {
		j.outcomes[own] = outcome
	}
}

// read requires that a reader sees only whole commits.
func (j *journal) read() {
	for ts := j.visible.Load(); ts > 0; ts-- {
		if !j.complete[ts].Load() {
			panic(fmt.Sprintf("%d is visible without all its rows", ts))
		}
	}
}

// finish requires that exactly the commits from the first failure on have panicked, and that nothing is left behind.
func (j *journal) finish() {
	for ts, outcome := range j.outcomes {
		if (outcome != nil) != (ts >= j.firstFailed) {
			panic(fmt.Sprintf("the commit %d ends with %v, and the first failure is %d", ts, outcome, j.firstFailed))
		}
	}
	if visible, latest := j.visible.Load(), j.latest.Load(); visible != latest && latest < stopped {
		panic(fmt.Sprintf("a later commit would wait for ever: %d of %d commits are visible", visible, latest))
	}
	before := len(j.outcomes)
	j.commit(plain)
	j.commit(ordered)
	if ran := len(j.outcomes) > before; ran != (j.firstFailed == math.MaxUint64) {
		panic(fmt.Sprintf("later commits run: %v; the first failure is %d", ran, j.firstFailed))
	}
	if j.read(); len(*j.asleep.Read()) != 0 || j.sleepers.Load() != 0 {
		panic("a sleeper is left")
	}
}

// Each letter of a program is a thread: a kind of commit, or r for a reader.
func TestCommitInterleavings(t *testing.T) {
	for _, threads := range []string{"oor", "oxr", "ooo", "oxc", "Acr", "Sor", "Soo", "Aox", "Acc", "AAc", "ASc"} {
		var j *journal
		program := func() (bodies []func()) {
			j = &journal{Engine: With(single), firstFailed: math.MaxUint64, outcomes: map[uint64]error{}}
			for _, kind := range threads {
				if kind == 'r' {
					bodies = append(bodies, j.read)
				} else {
					bodies = append(bodies, func() { j.commit(kind) })
				}
			}
			return bodies
		}
		stats := sched.Explore(t.Context(), sched.Config{}, program, func(e *sched.Execution) bool {
			failure := e.Failure()
			if failure == nil {
				failure = sched.Sequential(j.finish)
			}
			if failure != nil {
				t.Fatalf("%q in the schedule %v: %v", threads, e.Schedule(), failure)
			}
			return true
		})
		if !stats.Complete || stats.Executions < 2 {
			t.Errorf("%q: %+v", threads, stats)
		}
	}
}
