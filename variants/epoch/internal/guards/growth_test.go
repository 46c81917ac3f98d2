package guards

import "testing"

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
