package status

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/sizes"
)

func newWords() *Words {
	ws, clk := new(Words), new(clock.Clock)
	clk.Init()
	ws.Init(clk, new(sync.Tally), 2)
	return ws
}

// TestPredicates compares the one-comparison predicates with their definitions.
func TestPredicates(t *testing.T) {
	unfinished := map[State]bool{
		Reserved: true, InProgress: true, Registered: true, Link: true, RegisteredLink: true,
		Committed: false, Aborted: false, Pruned: false, Sealed: false,
	}
	for state, want := range unfinished {
		for _, csn := range []uint64{0, 5, 6, 1<<clock.Bits - 1} {
			w := New(state, csn)
			if w.State() != state || w.CSN() != csn || w.Unfinished() != want || w.CommittedBy(5) != (state == Committed && csn <= 5) {
				t.Errorf("state %d, CSN %d: word %#x, unfinished %v, committed by 5 %v", state, csn, w, w.Unfinished(), w.CommittedBy(5))
			}
		}
	}
}

// TestPushFailsStalledCommit: a commit that loaded its word before a push ends above the reader (I1).
func TestPushFailsStalledCommit(t *testing.T) {
	ws := newWords()
	var c Cell
	loaded := New(InProgress, 0)
	c.Store(uint64(loaded))
	snapshot := ws.clock.Capture()
	if !ws.Push(&c, loaded, snapshot) {
		t.Fatal("the push failed")
	}
	if w := ws.LoadAndPush(&c, snapshot-1); Word(c.Load()) != w || w.CSN() != snapshot {
		t.Errorf("an older reader has lowered the bound to %d", Word(c.Load()).CSN())
	}
	if _, ok := Decide(&c, loaded, Committed, ws.clock); ok {
		t.Fatal("the commit has ignored the push")
	}
	if csn, ok := Decide(&c, Word(c.Load()), Committed, ws.clock); !ok || csn <= snapshot || Word(c.Load()) != New(Committed, csn) {
		t.Errorf("the retry: CSN %d, %v; want one above %d", csn, ok, snapshot)
	}
}

// TestExhaustedEntries: an entry that has run out of ids takes no more groups.
func TestExhaustedEntries(t *testing.T) {
	ws := newWords()
	for i := range ws.groups.entries {
		ws.groups.entries[i].uses.Store(maxUses)
	}
	g := NewGroup([]core.Xid{1, 2})
	ws.Enter(g)
	if index := int(g.id & (1<<indexBits - 1)); index < len(ws.groups.entries) || ws.Group(g.Link(1)) != g {
		t.Errorf("the group is in the exhausted entry %d, or is not found", index)
	}
}

// TestPushesAreEstimated: the share of them that is counted is a fair one, though
// the clock has a rhythm.
func TestPushesAreEstimated(t *testing.T) {
	for _, step := range []uint64{1, 2, sizes.EagerTicks, sizes.EagerTicks + 1, 1000} {
		n := 0
		for i := range uint64(64_000) {
			if PushIsSampled(clock.First + i*step) {
				n++
			}
		}
		if want := 64_000 / PushSample; !invariants.Enabled && (n < want*9/10 || n > want*11/10) {
			t.Errorf("numbers %d apart: %d are counted, want about %d", step, n, want)
		}
	}
}
