package prunes

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/status"
)

func newWords() *status.Words {
	words := new(status.Words)
	words.Init(new(clock.Clock), new(sync.Tally), 1)
	return words
}

// TestReaderPushesPrune: an abort that a snapshot has found unpruned stays so for that snapshot (I10).
func TestReaderPushesPrune(t *testing.T) {
	const x, abort, snapshot = 3, 4, 7
	l := NewList(1)
	p := l.NewPending(newWords(), 1, x+1, clock.Never)
	l.Start(p)
	loaded := p.Load()
	if csn := l.PrunedAt(x, abort, snapshot); csn != clock.Never {
		t.Fatalf("an undecided prune has the CSN %d", csn)
	}
	if p.Decide(loaded, snapshot-1) || !p.Decide(p.Load(), snapshot) {
		t.Fatal("the prune has ignored the push, or its retry has failed")
	}
	l.Finish(p.Rule(), false)
	if csn, later := l.PrunedAt(x, abort, snapshot), l.PrunedAt(x, snapshot+1, snapshot); csn != snapshot+1 || later != clock.Never {
		t.Errorf("the abort is pruned at %d, and a later one at %d", csn, later)
	}
}

// TestHelperCopiesRules: the thread that started a prune may be appending to the shared array, so a
// second writer would be a data race.
func TestHelperCopiesRules(t *testing.T) {
	shared := make([]Rule, 1)
	l := List{rules: shared[:0]}
	l.Finish(Rule{From: 1, Below: 2, CSN: 5}, true)
	if len(l.Rules()) != 1 || shared[0].CSN != 0 {
		t.Errorf("the helper has the rules %+v, and wrote %+v to the shared array", l.Rules(), shared)
	}
}

// TestDeferralsMakeOneRule: prunes that run together each keep their own limit and CSN.
func TestDeferralsMakeOneRule(t *testing.T) {
	l := NewList(1)
	limits := []core.Xid{5, 9, 7, 7, 2}
	for i, below := range limits {
		l.Defer(below, uint64(10+i))
	}
	l.StartDeferred(newWords(), 1, l.Ready(clock.Never))
	p := l.Pending()
	p.Decide(p.Load(), 20)
	if l.Finish(p.Rule(), false); len(l.Rules()) != 1 || l.Waiting() != 0 {
		t.Fatalf("%d rules and %d deferrals, want 1 and 0", len(l.Rules()), l.Waiting())
	}
	var got []core.Xid
	for i := range limits {
		below := core.None
		for l.Rules()[0].covers(below, uint64(10+i)) {
			below++
		}
		got = append(got, below)
	}
	if want := []core.Xid{9, 9, 7, 7, 2}; !slices.Equal(got, want) {
		t.Errorf("limits for an abort just before each prune: %v, want %v", got, want)
	}
}
