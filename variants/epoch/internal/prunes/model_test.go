package prunes

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants/epoch/internal/clock"
)

const modelXids = 16

// A modelRule has a full copy of the pins, and the limits of each prune that it combines.
type modelRule struct {
	parts []deferral
	pins  [modelXids]int
	csn   uint64
}

// A version is a list and its model. The rules of the model include a pending prune once that is decided.
type version struct {
	list     List
	rules    []modelRule
	deferred []deferral
	pending  modelRule
	pins     [modelXids]int
}

// TestModel takes prunes through their steps, while pins change and sweeps drop rules. The versions of a list share
// their arrays, so the test also checks earlier versions.
//
//ci:skip race -- It runs one goroutine at a time.
func TestModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](50, 1000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		v := version{list: NewList(1 + rng.IntN(3))}
		earlier := []version{v}
		for now := uint64(2); now < 600; now += 2 {
			if v.step(rng, now); v.list.Pending() == nil {
				earlier = append(earlier, v)
			}
			for _, v := range []*version{&v, &earlier[rng.IntN(len(earlier))]} {
				if err := v.check(rng, now); err != nil {
					t.Fatalf("seed %d, CSN %d: %v", seed, now, err)
				}
			}
		}
	}
}

func (v *version) step(rng *rand.Rand, now uint64) {
	l, x := &v.list, core.Xid(rng.IntN(modelXids))
	switch p, op := l.Pending(), rng.IntN(12); {
	case op == 0:
		n := rng.IntN(1 + len(l.Rules()))
		l.Drop(n)
		v.rules = v.rules[n:]
	case p != nil && v.pending.csn == 0:
		p.Decide(p.Load(), now)
		v.pending.csn = now + 1
		v.rules = append(v.rules, v.pending)
	case p != nil:
		l.Finish(p.Rule(), op%2 == 0)
	case op < 5:
		x &^= 3 // Only a few xids get pins, so that each is pinned and unpinned often.
		if x++; v.pins[x] > 0 && op > 1 {
			l.SetPins(l.Pins().Without(x))
			v.pins[x]--
		} else {
			l.SetPins(l.Pins().With(x))
			v.pins[x]++
		}
	case op < 9:
		l.Defer(x+1, now)
		v.deferred = append(v.deferred, deferral{below: x + 1, csn: now})
	case len(v.deferred) > 0:
		n := 1 + rng.IntN(len(v.deferred))
		l.StartDeferred(newWords(), 0, l.Ready(v.deferred[n-1].csn+1))
		v.pending, v.deferred = modelRule{parts: v.deferred[:n], pins: v.pins}, v.deferred[n:]
	default:
		l.Start(l.NewPending(newWords(), 0, x+1, clock.Never))
		v.pending = modelRule{parts: []deferral{{below: x + 1, csn: clock.Never}}, pins: v.pins}
	}
}

func (v *version) prunedAt(x core.Xid, abort uint64) uint64 {
	covers := func(d deferral) bool { return x < d.below && abort <= d.csn }
	for i := range v.rules {
		if r := &v.rules[i]; abort < r.csn && r.pins[x] == 0 && slices.ContainsFunc(r.parts, covers) {
			return r.csn
		}
	}
	return clock.Never
}

// check asks about a random range of xids that have aborted by a random CSN.
func (v *version) check(rng *rand.Rand, now uint64) error {
	from := core.Xid(rng.IntN(modelXids))
	end, last := min(from+1+core.Xid(rng.IntN(6)), modelXids), now+1-rng.Uint64N(min(now, 60))
	oldest := core.Xid(slices.IndexFunc(v.pins[:], func(n int) bool { return n > 0 })) // -1 becomes NoPin
	if pins := v.list.Pins(); pins.Count(from) != v.pins[from] || pins.Oldest() != oldest {
		return fmt.Errorf("%d has %d pins and the oldest is %d, want those of %v", from, pins.Count(from), pins.Oldest(), v.pins)
	}
	all, same := v.list.AllPrunedAt(from, end, last)
	for x := from; x < end; x++ {
		for _, abort := range []uint64{last, rng.Uint64N(last)} {
			got, want := v.list.PrunedAt(x, abort, 0), v.prunedAt(x, abort)
			if got != want || want != clock.Never && !v.list.MayCover(x) {
				return fmt.Errorf("PrunedAt(%d, %d) = %d, want %d; or MayCover denies it", x, abort, got, want)
			}
			if same && all != want {
				return fmt.Errorf("AllPrunedAt(%d, %d, %d) = %d, but %d is pruned at %d", from, end, last, all, x, want)
			}
		}
	}
	return nil
}

// TestMarkModel checks that the next prune reads each xid that no prune has passed since it last lost a pin. The prune
// must read no xid twice, because it counts the aborts.
func TestMarkModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](100, 10_000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var mark Mark
		var passed [modelXids]bool
		for step := range 30 {
			if x := core.Xid(rng.IntN(modelXids)); rng.IntN(3) == 0 {
				mark.Advance(x)
				copy(passed[:], slices.Repeat([]bool{true}, int(x)))
			} else {
				mark.unpin(x)
				passed[x] = false
			}
			spans := mark.Unread(modelXids)
			for x := range core.Xid(modelXids) {
				in := func(i int) bool { return spans[i][0] <= x && x < spans[i][1] }
				if in(0) && in(1) || !passed[x] && (!in(0) && !in(1) || x < mark.First()) {
					t.Fatalf("seed %d, step %d: the mark %+v misses or repeats xid %d", seed, step, mark, x)
				}
			}
		}
	}
}
