//go:build sim

package search

import (
	"slices"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/enginetest"
	"xidlab/sim/sync"
	"xidlab/variants"
)

// counted runs the jobs of a plan that only counts limit.
func counted(open opener, programs []explore.Program, executions int) (outcomes []outcome) {
	w := worker{Variants: []variants.Variant{{Name: "mine", New: open}}}
	plan := plan{Subjects: []searchJob{jobOf(w.Variants[0])}, Programs: programs, Executions: executions, Translate: true}
	for _, j := range plan.Jobs() {
		j.Limit = 1000 * time.Hour
		if outcomes = append(outcomes, w.do(&j)); outcomes[len(outcomes)-1].failed() {
			break
		}
	}
	return outcomes
}

// 25 is the count of xidtest under -short.
func TestCountedSearchesFindEachRace(t *testing.T) {
	engines := map[enginetest.Bug]opener{
		enginetest.LateXmin:   enginetest.Xids{Bug: enginetest.LateXmin}.New,
		enginetest.LateActive: enginetest.Xids{Bug: enginetest.LateActive}.New,
	}
	for _, bug := range enginetest.Bugs {
		engines[bug] = enginetest.Options{Bug: bug}.New
	}
	for bug, open := range engines {
		if all := counted(open, Programs(), 25); all[len(all)-1].Violation == nil {
			t.Errorf("no violation, although %s", bug)
		}
	}
}

func TestCountsLimitEachSearch(t *testing.T) {
	find := func(name string) []explore.Program {
		p, err := FindProgram(name)
		if err != nil {
			t.Fatal(err)
		}
		return []explore.Program{p}
	}
	open := enginetest.Xids{}.New
	for _, c := range []struct {
		program           string
		executions, bound int
	}{{"many-guards-in-sessions", 3, 1}, {"many-guards-in-sessions", 150, 1}, {"everything-in-sessions", 1000, 1}} {
		o := counted(open, find(c.program), c.executions)[0]
		if o.Stats.Executions > c.executions || o.Config.Strategy != sched.DFS || o.Config.Bound != c.bound || o.Late {
			t.Errorf("%+v: %d executions with %+v", c, o.Stats.Executions, o.Config)
		}
	}
	if o := counted(open, find("only-guard"), 1000)[0]; !o.Stats.Complete || o.Config.Strategy != sched.DPOR {
		t.Errorf("a small program gives %+v", o)
	}
	for _, family := range Programs()[:5] {
		few := counted(open, find(family.Name), 1)[0].Stats.Executions
		more := counted(open, find(family.Name), 2)[0].Stats.Executions
		if few == 0 || more > 2*few || more == few && !slices.Contains([]string{"generated-sequences"}, family.Name) {
			t.Errorf("%s: the limits 1 and 2 give %d and %d executions", family.Name, few, more)
		}
	}
}

// A search of a spinning engine is never complete, so only the highest bound ends it.
func TestCountedSearchesEndAtThreePreemptions(t *testing.T) {
	open := func() core.Manager { return core.SessionsOnly{Design: timestamp.AdaptWithoutVacuum(new(yielding))} }
	program := explore.Program{Name: "two", Text: "x=c.Begin y=d.Begin; c.Commit(x) || d.Commit(y)"}
	if o := counted(open, []explore.Program{program}, 1e6)[0]; o.Config.Bound != 3 || !o.Stats.Exhausted || o.ended() {
		t.Errorf("the search ends with %+v", o)
	}
}

type yielding struct {
	mu  sync.Mutex
	now uint64
}

func (*yielding) EndRead(uint64) {}

func (y *yielding) StartRead() uint64 {
	y.mu.Lock()
	defer y.mu.Unlock()
	return y.now
}

func (y *yielding) Commit(apply func(uint64)) {
	for range 4 {
		sched.Pause()
		y.StartRead()
	}
	y.mu.Lock()
	defer y.mu.Unlock()
	y.now++
	apply(y.now)
}
