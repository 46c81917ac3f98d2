//go:build sim

package epoch

import (
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/variants/epoch/internal/sizes"
)

// A clockState is the logical clock's flag, and its time modulo sizes.EagerTicks.
type clockState struct {
	flag  bool
	phase uint64
}

// A clockProbe records the clock's state when a program calls PinCount.
type clockProbe struct {
	*Manager
	seen map[clockState]bool
}

func (p clockProbe) PinCount(x core.Xid) int {
	now := p.clock.Now()
	p.seen[clockState{p.clock.LatestSnapshot() == now, now % sizes.EagerTicks}] = true
	return p.Manager.PinCount(x)
}

// TestGuardedCommits checks every schedule of the commit of a session that holds a guard, which advances the clock
// without loading it first. It runs beside each other user of the clock, from each state of the clock.
func TestGuardedCommits(t *testing.T) {
	search := func(open func() core.Manager, text string) {
		p := explore.Program{Name: "guarded-commits", Text: text}
		r, err := explore.Search(t.Context(), open, p, explore.Config{})
		switch {
		case err != nil:
			t.Fatal(err)
		case r.Violation != nil:
			t.Fatalf("%s: %s", text, r.Violation.Kind)
		case !r.Stats.Complete:
			t.Fatalf("%s: the search is incomplete", text)
		}
	}
	const guarded = "x=c.Begin y=d.Begin z=Begin w=Begin g=c.Retain(x) h=d.Retain(y)"
	const end = "; Snapshot Commit(w) Snapshot"
	seen := map[clockState]bool{}
	for phase := range sizes.EagerTicks {
		open := func() *Manager {
			m := With(Options{Segment: 16, Block: 1})
			for range phase {
				m.clock.Fence()
			}
			return m
		}
		for _, setup := range []string{guarded, guarded + " PruneAborted"} { // a prune's fence clears the flag
			search(func() core.Manager { return clockProbe{open(), seen} }, setup+"; PinCount(x)")
			for _, threads := range []string{
				"c.Commit(x) || d.Commit(y) || Snapshot",
				"c.Commit(x) || Commit(z) || Snapshot",
				"c.Commit(x) || Snapshot Commit(z) Snapshot",
				"c.Commit(x) || d.Commit(y) Snapshot Commit(z)",
				"c.Commit(x) Snapshot d.Commit(y) || Commit(z)",
				"c.Commit(x) Snapshot d.Commit(y) || PruneAborted",
			} {
				search(func() core.Manager { return open() }, setup+"; "+threads+end)
			}
		}
	}
	if len(seen) != 2*sizes.EagerTicks {
		t.Errorf("the programs start only from these states of the clock: %v", seen)
	}
}
