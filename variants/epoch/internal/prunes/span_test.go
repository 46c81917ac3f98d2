package prunes

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
)

// TestSearchesAgreeWithAScan: also while pins change, and the lists lose their first elements.
func TestSearchesAgreeWithAScan(t *testing.T) {
	const xids = 40
	for seed := range uint64(20) {
		rng, l, words := rand.New(rand.NewPCG(seed, 0)), NewList(1), newWords()
		for csn := uint64(1); csn < 200; csn++ {
			if x := core.Xid(1 + rng.IntN(xids)); l.Pins().Count(x) > 0 && rng.IntN(2) == 0 {
				l.SetPins(l.Pins().Without(x))
			} else {
				l.SetPins(l.Pins().With(x))
			}
			below := core.Xid(1 + rng.IntN(1+rng.IntN(xids)))
			r := l.NewPending(words, 0, below, csn).rule
			r.CSN = csn
			l.Finish(r, false)
			l.Defer(below, csn)
			if rng.IntN(20) == 0 {
				n := rng.IntN(len(l.rules))
				l.Drop(n)
				l.deferred = withoutFirst(l.deferred, n)
			}
			abort := rng.Uint64N(csn + 1)
			for x := range core.Xid(xids) {
				want := uint64(clock.Never)
				if i := slices.IndexFunc(l.rules, func(r Rule) bool { return r.covers(x, abort) }); i >= 0 {
					want = l.rules[i].CSN
				}
				if got := l.PrunedAt(x, abort, 0); got != want {
					t.Fatalf("seed %d, step %d: %d is pruned at %d, want %d", seed, csn, x, got, want)
				}
				covered := slices.ContainsFunc(l.deferred, func(d deferral) bool { return x < d.below && abort <= d.csn })
				if l.deferred.cover(x+1, abort) != covered || covered && l.deferred.maxBelow() <= x {
					t.Fatalf("seed %d, step %d: the deferrals cover %d: want %v", seed, csn, x, covered)
				}
			}
		}
	}
}

// TestSearchesSkipRuns: a search reads only a logarithmic number of elements. The test spoils all
// elements but the ends of the outermost runs, so that reading one changes the answer.
func TestSearchesSkipRuns(t *testing.T) {
	const n, low, pinned = 10_000, 5, 2
	l, words := NewList(1), newWords()
	l.SetPins(l.Pins().With(pinned))
	for csn := uint64(1); csn <= n; csn++ {
		l.SetPins(l.Pins().With(3))
		l.Finish(l.NewPending(words, 0, low, csn).rule, false)
		l.Defer(low, csn)
	}
	runs := 0
	for i, end := n-1, n-1; i >= 0; i-- {
		if i == end {
			runs, end = runs+1, end-l.rules[i].span.length
			continue
		}
		l.deferred[i].below, l.rules[i].Below, l.rules[i].pinned, l.rules[i].span.maxBelow = 99, 99, nil, 99
	}
	if runs > bits.Len(n)+1 {
		t.Errorf("%d runs for %d prunes", runs, n)
	}
	if l.deferred.cover(low+1, 0) || firstCovering(l.rules, low, 0) != nil || firstCovering(l.rules, pinned, 0) != nil {
		t.Error("a search has read an element inside a run that it should skip")
	}
}

func TestListsShrink(t *testing.T) {
	l := NewList(1)
	for csn := range uint64(1000) {
		l.Finish(Rule{Below: 1, CSN: csn}, false)
	}
	l.Drop(999)
	if l.Finish(Rule{Below: 1, CSN: 1000}, false); cap(l.rules) > 4 {
		t.Errorf("room for %d rules after a burst", cap(l.rules))
	}
}
