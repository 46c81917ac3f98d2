package machine

import "testing"

func TestMutexExcludes(t *testing.T) {
	for _, hold := range []float64{10, 5000} { // waiters spin, or sleep
		m, inside := Mutex{At: newPlace()}, 0
		run(t, testProfile(), 8, func(c *Core) {
			if c.ID > 0 || !m.TryLock(c) {
				m.Lock(c)
			}
			if inside++; inside > 1 {
				t.Error("two cores hold the mutex")
			}
			c.Delay(hold)
			c.order(true)
			inside--
			m.Unlock(c)
		})
	}
}

// Core 0 locks again at once, so the other one gets the lock only by a handoff.
func TestMutexStarvationMode(t *testing.T) {
	m, longest := Mutex{At: newPlace()}, 0.0
	run(t, testProfile(), 2, func(c *Core) {
		asked := c.now
		m.Lock(c)
		longest = max(longest, c.now-asked)
		c.Delay(200_000)
		m.Unlock(c)
	})
	if longest < starvingFrom || longest > 2*starvingFrom {
		t.Errorf("the longest wait is %.0f ns, want a little more than %.0f", longest, starvingFrom)
	}
}

func TestRWMutexExcludes(t *testing.T) {
	m := RWMutex{Writers: Mutex{At: newPlace()}, At: newPlace()}
	readers, writers, together, writes := 0, 0, 0, 0
	hold := func(c *Core, count *int) {
		*count++
		c.Delay(300)
		c.order(true)
		if together = max(together, readers); writers > 1 || writers == 1 && readers > 0 {
			t.Errorf("%d writers and %d readers hold the lock", writers, readers)
		}
		*count--
	}
	run(t, testProfile(), 8, func(c *Core) {
		if c.ID >= 2 {
			if c.ID > 2 || !m.TryRLock(c) {
				m.RLock(c)
			}
			hold(c, &readers)
			m.RUnlock(c)
			return
		}
		if c.ID > 0 || !m.TryLock(c) {
			m.Lock(c)
		}
		hold(c, &writers)
		writes++
		m.Unlock(c)
		c.Delay(50_000)
	})
	if together < 2 || writes < 10 {
		t.Errorf("at most %d readers at once, and %d writes", together, writes)
	}
}

// Core 0 sleeps on a mutex that it holds, and core 1 wakes it. An ordinary contended mutex has no such hand-over.
func TestHandOversAreCounted(t *testing.T) {
	for _, asSemaphore := range []bool{false, true} {
		m := Mutex{At: newPlace()}
		r := run(t, testProfile(), 2, func(c *Core) {
			switch c.Delay(1000); {
			case !asSemaphore:
				m.Lock(c)
				c.Delay(5000)
				m.Unlock(c)
			case c.ID == 0 && c.now < 1e7:
				m.Lock(c)
			case c.ID == 1 && m.state.waiters > 0:
				m.Unlock(c)
			}
		})
		if r.HandOvers > 0 != asSemaphore {
			t.Errorf("as a semaphore: %v; %+v", asSemaphore, r)
		}
	}
}
