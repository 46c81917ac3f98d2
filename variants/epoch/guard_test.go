package epoch

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"

	"xidlab/core"
)

// BenchmarkGuards is Retain and Release beside guards that are held: by one
// goroutine that has them all, and by as many goroutines, each of which holds one
// while it gives way.
func BenchmarkGuards(b *testing.B) {
	for _, held := range []int{2, 64, 10_000} {
		b.Run(fmt.Sprintf("beside=%d", held), func(b *testing.B) {
			m := New()
			for range held {
				m.Retain(core.None)
			}
			b.ResetTimer()
			for b.Loop() {
				m.Retain(core.None).Release()
			}
		})
		b.Run(fmt.Sprintf("goroutines=%d", held), func(b *testing.B) {
			m := New()
			var wg sync.WaitGroup
			for i := range held {
				turns := b.N / held
				if i < b.N%held {
					turns++
				}
				wg.Go(func() {
					for range turns {
						g := m.Retain(core.None)
						runtime.Gosched()
						g.Release()
					}
				})
			}
			wg.Wait()
		})
		b.Run(fmt.Sprintf("commits-beside=%d", held), func(b *testing.B) {
			m := New()
			for range held {
				m.Retain(core.None)
			}
			b.ResetTimer()
			for b.Loop() {
				if m.Commit(m.Begin()) != nil {
					b.Fatal("it is not active")
				}
			}
		})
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
	m := New()
	s := m.guards.slots()[0]
	announce := func() (token uint64) {
		if !s.take() {
			t.Fatal("a free slot was not taken")
		}
		token = s.uses.Load()
		s.number.Store(announcement(m.clock.capture(), token))
		return token
	}
	token := announce()
	n := s.number.Load()
	if s.ended(n) {
		t.Error("a guard that lives has ended")
	}
	m.clock.fence()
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
func TestFreeSlots(t *testing.T) {
	m := New()
	rng := rand.New(rand.NewPCG(1, 3))
	const most = 3000
	var held []core.Guard
	for round := range 40_000 {
		if len(held) < most && (rng.IntN(2) == 0 || round < most) {
			held = append(held, m.Retain(core.None))
		} else if !pick(rng, &held).Release() {
			t.Fatal("a guard that is held was not released")
		}
	}
	if made := m.guards.made(); made > 4*most {
		t.Errorf("%d slots for %d guards", made, most)
	}
	slots := map[*slot]bool{}
	for _, s := range m.guards.slots() {
		if s.number.Load() != free {
			slots[s] = true
		}
	}
	if len(slots) != len(held) {
		t.Errorf("%d slots are held for %d guards", len(slots), len(held))
	}
	for _, g := range held {
		if !g.Release() || g.Release() {
			t.Fatal("a guard is not released once")
		}
	}
	if n := m.guards.first(m.clock.now(), forHorizon); n != never {
		t.Errorf("the oldest number is %d after all guards", n)
	}
}

// TestRetainedGuardsAreForgotten: the heap of RetainSnapshot does not keep guards that have ended
// below one that stays.
func TestRetainedGuardsAreForgotten(t *testing.T) {
	m := small()
	retain := func() core.Guard {
		g, err := m.RetainSnapshot(m.Snapshot(core.None))
		if err != nil {
			t.Fatal(err)
		}
		return g
	}
	retain()
	for i := range 1000 {
		if i < 500 { // the others repeat one announcement
			commit(t, m, 1)
		}
		retain().Release()
	}
	if n, most := m.guards.index.retained.Load().len(), 2*len(m.guards.slots())+1; n > most {
		t.Errorf("%d entries for one guard, want at most %d", n, most)
	}
	if x, _ := m.OldestRequired(); x != 1 {
		t.Errorf("the horizon is %d, above the guard that stays", x)
	}
}
