package sched

import "testing"

func TestPacerStarvesOnlyLongRetries(t *testing.T) {
	for work, want := range map[int]bool{0: true, 6: true, 7: false} {
		p := NewPacer()
		var version, data Uint64
		var mu Mutex
		p.Repeat(func() { version.Add(1) })
		p.Repeat(func() { mu.Lock(); defer mu.Unlock() })
		steps, ok := p.Call(Pace{First: 1, Period: 8, Limit: 100}, func() {
			mu.Lock()
			defer mu.Unlock()
			for done := false; !done; {
				v := version.Load()
				for range work {
					data.Load()
				}
				done = version.CompareAndSwap(v, v)
			}
		})
		p.Close()
		if ok != want || ok && steps != work+4 || !ok && steps != 100 {
			t.Errorf("a retry around %d loads: %d steps, completed: %v", work, steps, ok)
		}
	}
}

func TestPacerGrantsLocksInOrder(t *testing.T) {
	p := NewPacer()
	defer p.Close()
	var mu RWMutex
	order := ""
	p.Repeat(func() { mu.Lock(); order += "w"; mu.Unlock() })
	p.Repeat(func() { mu.RLock(); order += "r"; mu.RUnlock() })
	_, ok := p.Call(Pace{First: 1, Period: 100, Limit: 100}, func() {
		mu.RLock()
		mu.RUnlock() //lint:ignore SA2001 the others queue up before this step
		if mu.TryLock() || mu.TryRLock() {
			t.Error("a try overtook waiting threads")
		}
		mu.Lock()
		order += "c"
		mu.Unlock()
	})
	if !ok || order != "wrc" {
		t.Errorf("completed: %v, order %q, want wrc", ok, order)
	}
}

func TestPacerPreemptsWaitingThreads(t *testing.T) {
	for _, pause := range []func(){Yield, func() {}} {
		for _, leak := range []bool{false, true} {
			p := NewPacer()
			var busy Bool
			p.Repeat(func() {
				for busy.Load() {
					pause()
				}
			})
			_, ok := p.Call(Pace{Period: 1, Limit: 10}, func() { busy.Store(true); busy.Store(leak) })
			p.Close()
			if ok == leak {
				t.Errorf("flag left set: %v, completed: %v", leak, ok)
			}
		}
	}
}

func TestPacerStallsAfterEachWrite(t *testing.T) {
	for i, want := range []struct {
		step    int
		value   uint64
		blocked bool
	}{{1, 0, true}, {3, 1, true}, {4, 1, false}, {0, 1, false}} {
		p := NewPacer()
		var mu Mutex
		var v Uint64
		point, ok := p.Stall(i+1, func() func() {
			v.Store(0)
			return func() { mu.Lock(); defer mu.Unlock(); v.Store(v.Load() + 1) }
		})
		value, failure := v.Load(), Sequential(mu.Lock)
		p.Close()
		if point.Step != want.step || ok != (want.step > 0) || value != want.value || (failure != nil) != want.blocked {
			t.Errorf("write %d: stalled: %v, at %v, value %d, Lock: %v; want %+v", i+1, ok, point, value, failure, want)
		}
	}
}
