package procarray

import (
	"cmp"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Manager is a model of PostgreSQL's process array.
//
// A Begin takes effect when it advances nextXid, and a commit or abort while
// procArrayLock is held exclusively. A snapshot holds that lock shared, so transactions
// can begin during its scan, but none can finish. Those that begin are at or above xmax
// and need no listing (I2); the active xids below xmax are all in the array (I1).
//
// Lock order: connections, procArrayLock, xidGenLock.
type Manager struct {
	frontend
	connections contract.Connections[backend]
	array       sync.Cell[array] // resized under both locks, read under either
	idleSlots   int
	sessions    sync.Cell[[]*session] // under procArrayLock (I6)

	_          contract.Pad
	xidGenLock sync.Mutex
	nextXid    atomic.Uint64 // written under xidGenLock

	_    contract.Pad
	xact xactPage

	_          contract.Pad
	clearGroup atomic.Pointer[member] // a stack of finishes that wait for procArrayLock

	_             contract.Pad
	procArrayLock sync.RWMutex
	xmax          sync.Cell[core.Xid] // latestCompletedXid + 1
	cleared       atomic.Uint64       // the number of finished xids
	book          contract.Book       // its clock is xactCompletionCount
}

type frontend = contract.Frontend

// Options are the sizes of a [Manager]. A zero field selects the default.
type Options struct {
	Connections  int // the number of connections, each of which caches a snapshot; at most 1,024; default GOMAXPROCS, at least 64
	IdleSlots    int // the array is not compacted while at most this many slots are free; default 16
	Serializable contract.SSIOptions
}

// New returns an empty manager with the default sizes.
func New() *Manager { return With(Options{}) }

// With returns an empty manager with the given sizes.
func With(o Options) *Manager {
	m := &Manager{idleSlots: cmp.Or(o.IdleSlots, 16)}
	m.frontend = contract.NewFrontend(m, &m.book, contract.Hooks{Finish: m.finish, Horizon: m.horizon, Active: m.active}, o.Serializable)
	m.book.Init(&m.procArrayLock, m.status, m.oldestOwned)
	m.connections.Init(o.Connections)
	m.array.Write().compact(0)
	m.nextXid.Store(1)
	*m.xmax.Write() = 1
	return m
}

// Begin implements [core.Manager] under xidGenLock alone, unless the array is full.
func (m *Manager) Begin() core.Xid {
	m.xidGenLock.Lock()
	slot := m.freeSlot()
	if slot == nil {
		m.xidGenLock.Unlock()
		m.procArrayLock.Lock()
		m.xidGenLock.Lock()
		slot = m.array.Write().extend(m.PeekNext())
		m.procArrayLock.Unlock()
	}
	x := m.PeekNext()
	if x > core.MaxXid {
		m.xidGenLock.Unlock()
		panic(core.ErrExhausted)
	}
	slot.Store(uint64(x)) // I1: before any later xid can begin and finish
	m.nextXid.Store(uint64(x) + 1)
	m.xidGenLock.Unlock()
	return x
}

// freeSlot returns the last free slot, or nil. It needs xidGenLock.
func (m *Manager) freeSlot() *atomic.Uint64 {
	xids := m.array.Read().xids
	for i := len(xids) - 1; i >= 0; i-- {
		if xids[i].Load() == free {
			return &xids[i]
		}
		if i == len(xids)-ledger.NearbySlots && m.running() == len(xids) {
			break
		}
	}
	return nil
}

// running returns the number of active xids. It needs either lock.
func (m *Manager) running() int { return int(m.nextXid.Load() - 1 - m.cleared.Load()) }

// PeekNext implements [core.Manager].
func (m *Manager) PeekNext() core.Xid { return core.Xid(m.nextXid.Load()) }

// Status implements [core.Manager]. It has to scan the array to find that an xid has
// finished.
func (m *Manager) Status(x core.Xid) core.Status {
	m.procArrayLock.RLock()
	defer m.procArrayLock.RUnlock()
	return m.status(x)
}

func (m *Manager) status(x core.Xid) core.Status {
	_, status := m.locate(x)
	return status
}

// locate returns the status of x and, if it is active, its slot. It needs procArrayLock.
func (m *Manager) locate(x core.Xid) (int, core.Status) {
	if x >= *m.xmax.Read() && x >= m.PeekNext() {
		return -1, core.Unallocated
	}
	if slot := m.array.Read().find(x); slot >= 0 {
		return slot, core.Active
	}
	return -1, m.book.Outcome(x)
}

// OldestActive implements [core.Manager] by a scan of the array.
func (m *Manager) OldestActive() (core.Xid, bool) {
	m.procArrayLock.RLock()
	defer m.procArrayLock.RUnlock()
	if x := m.array.Read().oldest(*m.xmax.Read()); x < m.PeekNext() { // I2
		return x, true
	}
	return core.None, false
}
