package machine

import (
	"testing"

	"xidlab/internal/evidence"
)

// Go issue 33747: with a hundredth of the work under a mutex, more goroutines must not lower
// throughput much. Pinned threads do, since each handoff goes through the kernel.
func TestHandoffDoesNotCollapse(t *testing.T) {
	p := testProfile()
	p.Levels, p.Switch = []evidence.CoreGroup{{Cores: evidence.MaxCores, Transfer: 40}}, 20_000
	rate := func(cores int, pinned bool) float64 {
		m, lock := New(p, cores, 1), Mutex{At: newPlace()}
		m.Pinned = pinned
		r, err := m.Run(Limits{Time: 1e7, Events: 1e6, Memory: 1}, func(c *Core) int {
			lock.Lock(c)
			c.Delay(10_000)
			lock.Unlock(c)
			c.Delay(1e6)
			return 1
		})
		if err != nil {
			t.Fatal(err)
		}
		return r.Rate()
	}
	few, many, pinned := rate(64, false), rate(evidence.MaxCores, false), rate(evidence.MaxCores, true)
	if many < few || pinned > many/2 {
		t.Errorf("%.0f per second on 64 cores; on %d, %.0f unpinned and %.0f pinned", few, evidence.MaxCores, many, pinned)
	}
}

// afterWaking has goroutine 0 wake goroutine 1 and then do something. It returns how long 1
// took to start, and where.
func afterWaking(t *testing.T, handoff bool, then func(*Core)) (delay float64, processor int) {
	var s Semaphore
	at, woken, done := newPlace(), 0.0, [2]bool{}
	run(t, testProfile(), 2, func(c *Core) {
		switch {
		case done[c.ID]:
			c.Delay(1000)
		case c.ID == 0:
			c.Delay(10_000)
			woken = c.now
			s.Release(c, at, handoff)
			then(c)
		default:
			s.Acquire(c, at, false)
			delay, processor = c.now-woken, c.Processor()
		}
		done[c.ID] = true
	})
	return delay, processor
}

func TestWokenGoroutine(t *testing.T) {
	for name, c := range map[string]struct {
		handoff     bool
		then        func(*Core)
		least, most float64
		processor   int
	}{
		"is stolen after a nap":        {false, func(*Core) {}, nap, 2 * nap, 1},
		"runs when its waker yields":   {false, (*Core).Yield, 0, 2000, 0},
		"runs at once after a handoff": {true, func(*Core) {}, 0, 2000, 0},
	} {
		if delay, processor := afterWaking(t, c.handoff, c.then); delay < c.least || delay > c.most || processor != c.processor {
			t.Errorf("%s: after %.0f ns on processor %d", name, delay, processor)
		}
	}
}

func TestSpinning(t *testing.T) {
	m := New(testProfile(), 3, 1)
	c := m.cores[0]
	if !c.canSpin() {
		t.Error("no spinning beside running goroutines")
	}
	if c.on.next = m.cores[1]; c.canSpin() {
		t.Error("spinning ahead of a queued goroutine")
	}
	if c.on.next, m.idle = nil, m.processors[1:]; c.canSpin() {
		t.Error("spinning while nothing else runs")
	}
}
