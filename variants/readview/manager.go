package readview

import (
	"cmp"
	"slices"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Manager is a model of InnoDB's transaction system.
//
// Begin, the linearization point of a commit or abort, and the preparation of a view
// all take effect under mutex (I1). Only closing and reopening a view do not; see
// [Manager.reopen] and [client].
//
// Lock order: connections, mutex. Any other lock is taken only while no lock is held.
type Manager struct {
	frontend
	connections contract.Connections[sync.Cell[session]]
	shards      []shard

	_      contract.Pad
	nextID atomic.Uint64 // advanced under mutex
	nextNo atomic.Uint64 // advanced under serialisationMutex; shares the cache line on purpose

	settled atomic.Uint64 // the instant after the last prune or deferred prune (I3); written under mutex

	_                  contract.Pad
	serialisationMutex sync.Mutex
	committers         sync.Cell[[]uint64] // their numbers, ascending
	minNo              atomic.Uint64       // the first of them, or nextNo

	_      contract.Pad
	mutex  sync.Mutex
	ids    sync.Cell[[]core.Xid]                    // rw_trx_ids
	views  sync.Cell[ledger.Guards[*view]]          // I2
	owners sync.Cell[ledger.Owners[*contract.Copy]] // I4
	book   contract.Book
}

type frontend = contract.Frontend

// Options are the sizes of a [Manager]. A zero field selects the default.
type Options struct {
	Connections  int // the number of connections, each of which keeps read views for reuse; at most 1,024; default GOMAXPROCS, at least 64
	Shards       int // shards of the active-transaction map, rounded up to a power of two; default 256
	Serializable contract.SSIOptions
}

// New returns an empty manager with the default sizes.
func New() *Manager { return With(Options{}) }

// With returns an empty manager with the given sizes.
func With(o Options) *Manager {
	m := &Manager{shards: make([]shard, contract.PowerOfTwo(cmp.Or(o.Shards, 256)))}
	m.frontend = contract.NewFrontend(m, &m.book, contract.Hooks{Finish: m.finish, Horizon: m.horizon, Active: m.active}, o.Serializable)
	m.book.Init(&m.mutex, m.status, m.oldestOwned)
	m.connections.Init(o.Connections)
	for i := range m.shards {
		*m.shards[i].active.Write() = m.shards[i].inline[:0]
	}
	*m.ids.Write(), *m.committers.Write() = make([]core.Xid, 0, ledger.FirstRoom), make([]uint64, 0, ledger.FirstRoom)
	m.nextID.Store(1)
	return m
}

// Begin implements [core.Manager].
func (m *Manager) Begin() core.Xid {
	m.mutex.Lock()
	if m.PeekNext() > core.MaxXid {
		m.mutex.Unlock()
		panic(core.ErrExhausted)
	}
	x := core.Xid(m.nextID.Add(1) - 1)
	ids := m.ids.Write()
	*ids = append(*ids, x) // I1
	m.mutex.Unlock()
	m.shard(x).toggle(x)
	return x
}

// finish commits or aborts, as a member of the serialisation list.
func (m *Manager) finish(f contract.Finish) (uint64, error) {
	no := m.enlist()
	at, err := m.erase(&f)
	m.delist(no)
	return at, err
}

// AllocateCommitted implements [core.CommittedAllocator] as an insert-only transaction,
// which leaves nothing to purge and so needs no CSN.
func (m *Manager) AllocateCommitted() core.Xid {
	for {
		f := contract.Finish{Xid: m.Begin()}
		if _, err := m.erase(&f); err == nil { // fails only if another thread guessed the xid
			return f.Xid
		}
	}
}

// erase removes f's xids from the vector, and then from their shards.
func (m *Manager) erase(f *contract.Finish) (uint64, error) {
	m.mutex.Lock()
	i, status := m.locate(f.Xid)
	at, err := m.book.Decide(f, status)
	if err != nil {
		m.mutex.Unlock()
		return 0, err
	}
	ids := m.ids.Write()
	remove(ids, i)
	for _, sub := range slices.Backward(f.Subs) {
		i, _ = m.locate(sub)
		remove(ids, i)
	}
	if owners := m.owners.Write(); owners.Due(len(*ids)) {
		owners.Sweep(m.isActive)
	}
	if ledger.Oversized(len(*ids), cap(*ids)) {
		m.shrink()
	}
	m.mutex.Unlock()
	m.shard(f.Xid).toggle(f.Xid)
	for _, x := range f.Subs {
		m.shard(x).toggle(x)
	}
	return at, nil
}

// shrink frees the vector of a burst, and the copies of it that idle connections keep. It
// needs mutex.
func (m *Manager) shrink() {
	ids := m.ids.Write()
	*ids = append(make([]core.Xid, 0, max(2*len(*ids), ledger.FirstRoom)), *ids...)
	m.connections.WhileIdle(func(state *sync.Cell[session]) {
		s := state.Write()
		for _, v := range s.closed {
			v.unlist()
		}
		s.copier = contract.Copier{}
	})
	m.oldestReader() // evicts the outdated views of sessions
}

// remove is slices.Delete of one element, without a call for the last.
func remove[T ~uint64](s *[]T, i int) {
	last := len(*s) - 1
	if i < last {
		copy((*s)[i:], (*s)[i+1:])
	}
	*s = (*s)[:last]
}

// PeekNext implements [core.Manager].
func (m *Manager) PeekNext() core.Xid { return core.Xid(m.nextID.Load()) }

// Status implements [core.Manager]. It reads the sorted vector of active ids, because
// the sharded map is updated later than the vector.
func (m *Manager) Status(x core.Xid) core.Status {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.status(x)
}

func (m *Manager) status(x core.Xid) core.Status {
	_, status := m.locate(x)
	return status
}

func (m *Manager) isActive(x core.Xid) bool {
	_, found := ledger.Find(*m.ids.Read(), x)
	return found
}

// locate returns the status of x and, if it is active, its index in ids. It needs mutex.
func (m *Manager) locate(x core.Xid) (int, core.Status) {
	if i, found := ledger.Find(*m.ids.Read(), x); found {
		return i, core.Active
	}
	if x >= m.PeekNext() {
		return 0, core.Unallocated
	}
	return 0, m.book.Outcome(x)
}

// OldestActive implements [core.Manager].
func (m *Manager) OldestActive() (core.Xid, bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if ids := *m.ids.Read(); len(ids) > 0 {
		return ids[0], true
	}
	return core.None, false
}
