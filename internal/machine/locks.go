package machine

// The constants of Go's sync.Mutex.
const (
	spinRounds   = 4
	starvingFrom = 1e6 // nanoseconds of waiting
)

// A Mutex behaves like Go's: a waiter spins briefly and then sleeps, newcomers overtake woken
// waiters, and after a millisecond of waiting the lock is handed over in order.
type Mutex struct {
	At    Place
	state mutexState
	sleep Semaphore
	owner *Core // that locked it last
}

type mutexState struct {
	locked   bool
	woken    bool // a waiter is running, so Unlock wakes no other
	starving bool // Unlock hands the lock to the first waiter
	waiters  int
}

// swap is a compare-and-swap of the state.
func (m *Mutex) swap(c *Core, old, next mutexState) bool {
	c.Update(m.At)
	if m.state != old {
		return false
	}
	m.state = next
	return true
}

func (m *Mutex) load(c *Core) mutexState {
	c.Load(m.At, true)
	return m.state
}

// TryLock takes the lock if it is free.
func (m *Mutex) TryLock(c *Core) bool {
	old := m.load(c)
	next := old
	next.locked = true
	taken := !old.locked && !old.starving && m.swap(c, old, next)
	if taken {
		m.owner = c
	}
	return taken
}

// Lock waits for the lock.
func (m *Mutex) Lock(c *Core) {
	if w := c.m.window; m.state.locked && m.owner == c && w.from <= c.now && c.now < w.to {
		c.m.handOvers++
	}
	m.acquire(c)
	m.owner = c
}

func (m *Mutex) acquire(c *Core) {
	if m.swap(c, mutexState{}, mutexState{locked: true}) {
		return
	}
	awake, slept, spins, since := false, false, 0, 0.0
	for {
		old := m.load(c)
		next := old
		if old.locked && !old.starving && spins < spinRounds && c.canSpin() {
			if next.woken = true; !awake && !old.woken && old.waiters > 0 {
				awake = m.swap(c, old, next)
			}
			c.stall(m.At, c.m.profile.Spin)
			spins++
			continue
		}
		free := !old.locked && !old.starving
		next.locked = old.locked || free
		next.starving = old.starving || old.locked && slept && c.now-since > starvingFrom
		next.woken = old.woken && !awake
		if !free {
			next.waiters++
		}
		if !m.swap(c, old, next) {
			continue
		}
		if free {
			return
		}
		if !slept {
			since = c.now
		}
		m.sleep.Acquire(c, m.At, slept)
		if m.load(c).starving { // the lock was handed over
			c.Update(m.At)
			m.state.locked = true
			m.state.waiters--
			m.state.starving = m.state.waiters > 0 && c.now-since > starvingFrom
			return
		}
		awake, slept, spins = true, true, 0
	}
}

// Unlock releases the lock.
func (m *Mutex) Unlock(c *Core) {
	c.Update(m.At)
	if !m.state.locked {
		panic("sync: unlock of unlocked mutex")
	}
	m.state.locked = false
	c.countExclusive()
	if m.state.starving {
		m.sleep.Release(c, m.At, true)
		return
	}
	for old := m.state; old.waiters > 0 && !old.locked && !old.woken && !old.starving; old = m.load(c) {
		if m.swap(c, old, mutexState{woken: true, waiters: old.waiters - 1}) {
			m.sleep.Release(c, m.At, false)
			return
		}
	}
}

func (c *Core) countExclusive() {
	if w := c.m.window; w.from <= c.now && c.now < w.to {
		c.m.exclusive++
	}
}

// An RWMutex behaves like Go's: readers update one counter and never spin, and a waiting
// writer blocks new readers.
type RWMutex struct {
	Writers Mutex
	At      Place // of the counters

	readers  int  // those that hold the lock or wait for it
	pending  bool // a writer holds the lock or waits for readers
	leaving  int  // the readers that it waits for
	forWrite Semaphore
	forRead  Semaphore
}

// RLock waits for the lock for reading.
func (m *RWMutex) RLock(c *Core) {
	c.Update(m.At)
	if m.readers++; m.pending {
		m.forRead.Acquire(c, m.At, false)
	}
}

// TryRLock takes the lock for reading unless there is a writer.
func (m *RWMutex) TryRLock(c *Core) bool {
	if c.Load(m.At, true); m.pending {
		return false
	}
	if c.Update(m.At); m.pending {
		return false
	}
	m.readers++
	return true
}

// RUnlock releases the lock for reading.
func (m *RWMutex) RUnlock(c *Core) {
	c.Update(m.At)
	if m.readers--; m.readers < 0 {
		panic("sync: RUnlock of unlocked RWMutex")
	}
	if !m.pending {
		return
	}
	c.Update(m.At)
	if m.leaving--; m.leaving == 0 {
		m.forWrite.Release(c, m.At, false)
	}
}

// Lock waits for the lock for writing.
func (m *RWMutex) Lock(c *Core) {
	m.Writers.Lock(c)
	c.Update(m.At)
	m.pending = true
	if active := m.readers; active > 0 {
		c.Update(m.At)
		if m.leaving += active; m.leaving != 0 {
			m.forWrite.Acquire(c, m.At, false)
		}
	}
}

// TryLock takes the lock for writing if it is free.
func (m *RWMutex) TryLock(c *Core) bool {
	if !m.Writers.TryLock(c) {
		return false
	}
	if c.Update(m.At); m.readers > 0 {
		m.Writers.Unlock(c)
		return false
	}
	m.pending = true
	return true
}

// Unlock releases the lock for writing, and wakes the readers one by one.
func (m *RWMutex) Unlock(c *Core) {
	c.Update(m.At)
	if !m.pending {
		panic("sync: Unlock of unlocked RWMutex")
	}
	m.pending = false
	for range m.readers {
		m.forRead.Release(c, m.At, false)
	}
	m.Writers.Unlock(c)
}
