package guards

import (
	"testing"

	"xidlab/core"
)

// A busy place claims its slots just ahead of the other places, so nearly all their probes miss. Yet few slots are held.
//
//ci:skip race -- It runs one goroutine at a time.
func TestTableGrowsOnlyIfCrowded(t *testing.T) {
	for _, others := range []int{0, 1, 7, 15} {
		for _, busy := range []int{1, 8, 40, 200} {
			g := newTable()
			most := max(g.Len(), (busy+others)*8/3)
			for range 100 {
				var held []*Slot
				for range busy {
					held = append(held, g.Search(&g.places[0]))
				}
				for i := range others {
					held = append(held, g.Search(&g.places[1+i]))
				}
				for _, s := range held {
					s.Unclaim()
				}
			}
			if g.Len() > most {
				t.Errorf("%d slots for %d claims at one place and %d at others, want %d at most", g.Len(), busy, others, most)
			}
		}
	}
}

// The same holds if the slots of finished transactions are left as they are.
func TestOwnersGrowOnlyIfCrowded(t *testing.T) {
	var finished, x core.Xid
	o := newTable().OpenOwners(func(x core.Xid, _ uint64) bool { return x <= finished })
	for range 100 {
		for i := range 9 {
			x++
			o.Search(&o.table.places[i/8]).Own(Claimed, uint64(x), x)
		}
		finished = x
	}
	if o.Len() != 16 {
		t.Errorf("%d slots for 9 owners, want the initial 16", o.Len())
	}
}

// A table that stayed nearly full would make every search long. The search goes on in the new slots.
func TestCrowdedTableDoubles(t *testing.T) {
	for held, want := range map[int]struct{ slots, claimed int }{11: {16, 11}, 12: {32, 16}} {
		g := newTable()
		for _, s := range g.all()[:held] {
			s.TryClaim()
		}
		if s := g.Search(&g.places[15]); g.Len() != want.slots || s != g.all()[want.claimed] {
			t.Errorf("with %d of 16 slots held, the search leaves %d slots, want %+v", held, g.Len(), want)
		}
	}
}

// A shrink has closed most slots, and stalls before it removes them. A search must neither wait for it nor double them.
func TestSearchRemovesClosedSlots(t *testing.T) {
	for _, held := range []int{0, 16} {
		g := newTable()
		g.slots.Store(g.withSlots(g.all(), 1000))
		for _, s := range g.all()[:held] {
			s.TryClaim()
		}
		for _, s := range g.all()[16:] {
			s.take(closed)
		}
		if s := g.Search(&g.places[15]); s.word.Load() != Claimed || g.Len() != 16+held {
			t.Errorf("with %d slots held, the search leaves the word %d and %d slots, want a claim and %d", held, s.word.Load(), g.Len(), 16+held)
		}
	}
}
