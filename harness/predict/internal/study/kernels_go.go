package study

import (
	"math/rand/v2"

	"xidlab/internal/evidence"
	"xidlab/internal/machine"
)

// goMutex increments a counter that is on the line of its mutex.
func goMutex(work float64) func(*machine.Core) int {
	lock := &machine.Mutex{At: newPlace()}
	return func(c *machine.Core) int {
		lock.Lock(c)
		c.Load(lock.At, false)
		c.Store(lock.At)
		c.Delay(work)
		lock.Unlock(c)
		return 1
	}
}

// writeEvery is a read lock around the work. Each goroutine takes an empty write lock instead
// once in n operations.
func writeEvery(n int) kernel {
	return func(work float64) func(*machine.Core) int {
		at, phases := newPlace(), rand.New(rand.NewPCG(1, 1))
		lock := &machine.RWMutex{Writers: machine.Mutex{At: at}, At: at}
		var counts [evidence.MaxCores]int
		for i := range counts {
			counts[i] = phases.IntN(n)
		}
		return func(c *machine.Core) int {
			if counts[c.ID]++; counts[c.ID]%n == 0 {
				lock.Lock(c)
				lock.Unlock(c)
				return 1
			}
			lock.RLock(c)
			c.Delay(work)
			lock.RUnlock(c)
			return 1
		}
	}
}

const mapKeys, keysPerLine = 1000, 4

// A twoTableMap has the accesses of sync.Map before Go 1.24. Readers use a table that never
// changes. New keys go into a copy of it under a mutex, and the copy replaces the table once it
// has been consulted as often as it has keys.
type twoTableMap struct {
	lock         machine.Mutex // its line has the other fields too
	stable, copy *table
	misses       int
	live         [mapKeys]bool
	entries      [mapKeys]machine.Line
	work         float64 // of one access to a table
}

type table struct {
	has   [mapKeys]bool
	size  int
	lines [mapKeys / keysPerLine]machine.Line
}

// syncMap loads random keys, and stores and deletes equally often. Half of the keys are
// present from the start, as they are in the long run.
func syncMap(loadsPerMille int) kernel {
	return func(work float64) func(*machine.Core) int {
		m := &twoTableMap{lock: machine.Mutex{At: newPlace()}, stable: &table{}, work: work}
		for key := 0; key < mapKeys; key += 2 {
			m.stable.has[key], m.live[key] = true, true
		}
		random := rand.New(rand.NewPCG(1, 1))
		return func(c *machine.Core) int {
			op := random.IntN(1000)
			m.access(c, random.IntN(mapKeys), op >= loadsPerMille, op%2 == 0)
			return 1
		}
	}
}

func (m *twoTableMap) lookUp(c *machine.Core, t *table, key int) bool {
	c.Load(machine.Place{Line: &t.lines[key/keysPerLine]}, false)
	c.Delay(m.work)
	return t.has[key]
}

func (m *twoTableMap) set(c *machine.Core, t *table, key int, has bool) {
	c.Store(machine.Place{Line: &t.lines[key/keysPerLine]})
	c.Delay(m.work)
	if t.has[key] = has; has {
		t.size++
	} else {
		t.size--
	}
}

// access loads a key or, if it writes, makes the key live or not.
func (m *twoTableMap) access(c *machine.Core, key int, writes, live bool) {
	c.Load(m.lock.At, true)
	found, stores := m.lookUp(c, m.stable, key), writes && live
	if copied := m.copy != nil; !found && (copied || stores) || stores && copied && !m.copy.has[key] {
		m.lock.Lock(c)
		found = m.slowPath(c, key, writes, live)
		m.lock.Unlock(c)
	}
	if entry := (machine.Place{Line: &m.entries[key]}); found {
		if c.Load(entry, true); stores || writes && m.live[key] {
			c.Update(entry)
			m.live[key] = live
		}
	}
}

func (m *twoTableMap) slowPath(c *machine.Core, key int, writes, live bool) (found bool) {
	if m.lookUp(c, m.stable, key); m.copy == nil {
		if !writes || !live {
			return m.stable.has[key]
		}
		fresh := &table{}
		for k, has := range m.stable.has {
			if has {
				c.Load(machine.Place{Line: &m.entries[k]}, true)
			}
			if has && m.live[k] {
				m.set(c, fresh, k, true)
			}
		}
		m.copy = fresh
	}
	if found = m.lookUp(c, m.copy, key); writes && found != live {
		m.set(c, m.copy, key, live)
	}
	if writes && live {
		return true
	}
	c.Store(m.lock.At)
	if m.misses++; m.misses >= m.copy.size {
		m.stable, m.copy, m.misses = m.copy, nil, 0
	}
	return found
}
