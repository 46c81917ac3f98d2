// Package faulty uses the rest of package sync, and fails in Rollback and AllocateCommitted.
package faulty

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"

	"xidlab/core"
	_ "xidlab/internal/instrument/testdata/managers" // every kind of syntax has to compile
	"xidlab/variants/rwmutex"
)

type Manager struct {
	core.Manager
	once   sync.Once
	pool   sync.Pool
	active sync.Map
	mu     sync.Mutex
	seen   map[*int]int
}

var calls = new(int) // a simulation must not depend on those before it

var cores = runtime.NumCPU()

func New() *Manager {
	if cores != runtime.GOMAXPROCS(0) {
		panic("an initializer saw another machine")
	}
	return &Manager{Manager: rwmutex.New()}
}

func (m *Manager) Begin() core.Xid {
	m.once.Do(func() { m.seen = map[*int]int{new(int): 1, new(int): 2} })
	buffer, _ := m.pool.Get().([]int)
	m.mu.Lock()
	for _, n := range m.seen {
		*calls += n
		buffer = slices.Insert(buffer[:0], 0, make([]int, *calls%7+rand.IntN(3))...)
	}
	m.mu.Unlock()
	m.pool.Put(buffer)
	x := m.Manager.Begin()
	m.active.Store(x, true)
	return x
}

func (m *Manager) Commit(x core.Xid) error {
	n := 0
again:
	for range m.active.Range {
	}
	if n++; n < 2 {
		goto again
	}
	m.active.Delete(x)
	return m.Manager.Commit(x)
}

func (m *Manager) AllocateCommitted() core.Xid {
	m.mu.Lock()
	return m.Begin()
}

func (m *Manager) Rollback(core.Xid) error { panic("no\x1b rollback") }
