package guards

import (
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/placement"
	"xidlab/variants/epoch/internal/sizes"
)

func newTable() *Table {
	g, clk := new(Table), new(clock.Clock)
	clk.Init()
	g.Init(clk, 16, sizes.ShrinkAfter, placement.ByStack, nil, nil)
	return g
}

// retain takes a guard as Manager.Retain does when no vacuum interferes.
func retain(g *Table) core.Guard {
	place := g.Place()
	s := place.Slot()
	if !s.TryClaim() {
		s = g.Search(place)
	}
	s.Announce(Claimed, g.clock.Capture(), s.Token())
	return core.NewGuard(core.Snapshot{}, s, s.Token())
}

func takeOne(rng *rand.Rand, held *[]core.Guard) core.Guard {
	i := rng.IntN(len(*held))
	g := (*held)[i]
	*held = slices.Delete(*held, i, i+1)
	return g
}

// TestVacuumPushesClaim: a Retain that stalls after its capture cannot announce a CSN that a vacuum has
// passed (I7), in the initial table and in one with an index.
func TestVacuumPushesClaim(t *testing.T) {
	for _, earlier := range []int{0, 100} {
		g := newTable()
		var burst []core.Guard
		for range earlier {
			burst = append(burst, retain(g))
		}
		for _, guard := range burst {
			guard.Release()
		}
		s := g.Search(g.Place())
		stale := g.clock.Capture()
		g.clock.Obtain()
		passed := g.Oldest()
		if passed <= stale || s.Announce(Claimed, stale, s.Token()) {
			t.Fatalf("after %d guards: the vacuum is at %d, and the claim at %d is not pushed", earlier, passed, stale)
		}
		claim, csn := s.Claim(), g.clock.Capture()
		if !s.Announce(claim, csn, s.Token()) || csn < passed {
			t.Fatalf("after %d guards: the retry at %d fails, or is below %d", earlier, csn, passed)
		}
		if g.clock.Obtain(); g.Oldest() != csn {
			t.Errorf("after %d guards: the oldest CSN is %d, want the guard's %d", earlier, g.Oldest(), csn)
		}
	}
}

// TestEndedGuards: a prune that has loaded the number of a guard sees that this guard has
// ended, however many have followed it in the slot. Else the prune waits for one of
// these, and leaves out what rolled back between the two: of
//
//	x=Begin y=Begin Rollback(x) b=Retain;
//	PruneAborted || Release(b) Status(x) Rollback(y) c=Retain Release(c)
//
// x, aborted after b had ended, would be forgotten, and y not.
func TestEndedGuards(t *testing.T) {
	g := newTable()
	s := g.all()[0]
	announce := func() (token uint64) {
		if !s.TryClaim() {
			t.Fatal("a free slot was not taken")
		}
		token = s.uses.Load()
		s.word.Store(announcement(g.clock.Capture(), token))
		return token
	}
	token := announce()
	n := s.word.Load()
	if s.ended(n) {
		t.Error("a guard that lives has ended")
	}
	g.clock.Fence()
	for next := range 4 {
		if !s.Release(token) || !s.ended(n) {
			t.Errorf("after %d others: a guard that has ended lives", next)
		}
		if token = announce(); !s.ended(n) {
			t.Errorf("beside the one after %d others: a guard that has ended lives", next)
		}
	}
}

// TestFreeSlots: slots are found again, however many there are, and there are not
// many more than are held at a time.
//
//ci:skip race -- It runs one goroutine at a time.
func TestFreeSlots(t *testing.T) {
	g := newTable()
	rng := rand.New(rand.NewPCG(1, 3))
	const most = 3000
	var held []core.Guard
	for round := range 40_000 {
		if len(held) < most && (rng.IntN(2) == 0 || round < most) {
			held = append(held, retain(g))
		} else if !takeOne(rng, &held).Release() {
			t.Fatal("a guard that is held was not released")
		}
	}
	if made := g.Len(); made > 4*most {
		t.Errorf("%d slots for %d guards", made, most)
	}
	slots := map[*Slot]bool{}
	for _, s := range g.all() {
		if s.word.Load() != free {
			slots[s] = true
		}
	}
	if len(slots) != len(held) {
		t.Errorf("%d slots are held for %d guards", len(slots), len(held))
	}
	for _, guard := range held {
		if !guard.Release() || guard.Release() {
			t.Fatal("a guard is not released once")
		}
	}
	if n := g.first(g.clock.Now(), forHorizon); n != clock.Never {
		t.Errorf("the oldest number is %d after all guards", n)
	}
}

// TestRetainedGuardsAreForgotten: the heap of RetainSnapshot does not keep guards that have ended
// below one that stays.
func TestRetainedGuardsAreForgotten(t *testing.T) {
	g := newTable()
	request := func() core.Guard {
		grant := g.Request(g.clock.Capture())
		grant.Complete()
		return grant.Guard(core.Snapshot{})
	}
	request()
	for i := range 1000 {
		if i < 500 { // the others repeat one announcement
			g.clock.Obtain()
		}
		request().Release()
	}
	if n, most := g.index.retained.Load().len(), 2*len(g.all())+1; n > most {
		t.Errorf("%d entries for one guard, want at most %d", n, most)
	}
	if csn := g.Oldest(); csn != clock.First {
		t.Errorf("the oldest CSN is %d, above the guard that stays", csn)
	}
}
