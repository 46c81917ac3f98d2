package commitcache

import (
	"cmp"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Manager is a model of RocksDB's WritePrepared transactions.
//
// A Begin takes effect when it advances nextXid, and a commit or abort when it publishes
// its commit sequence number (CSN). A snapshot is a published CSN. The record of an xid
// moves from the prepared heap, perhaps through the delayed set, to the cache and on to the
// old-commit map. Each move writes the new place before it clears the old (I1-I4), so
// [Manager.finishedBy] can follow it without excluding writers.
//
// Lock order: prepareQueue, commitQueue, dbMutex, prepared.mutex, prepared.heapMutex.
// No lock is taken while old.mutex is held.
type Manager struct {
	frontend
	cache cache
	step  uint64 // how far the eviction bounds advance beyond an evicted entry

	// Written under commitQueue, rarely.
	maxEvictedXid, maxEvictedCSN atomic.Uint64 // I3
	oldestAborted                atomic.Uint64
	announced                    atomic.Uint64 // I5

	first atomic.Uint64 // I6; written once

	prepared prepared
	old      oldCommits

	_            contract.Pad
	prepareQueue sync.Mutex

	_         contract.Pad
	nextXid   atomic.Uint64 // advanced under prepareQueue
	published atomic.Uint64 // advanced under commitQueue; shares the cache line on purpose

	_         contract.Pad
	dbMutex   sync.Mutex
	snapshots sync.Cell[snapshotList]

	_           contract.Pad
	commitQueue sync.Mutex
	lost        sync.Cell[loss]
	book        contract.Book // its clock gives the CSNs
}

type frontend = contract.Frontend

// Options are the sizes of a [Manager]. A zero field selects the default.
type Options struct {
	Entries      int // size of the commit cache, rounded up to a power of two; default 65,536
	Serializable contract.SSIOptions
}

// New returns an empty manager with the default sizes.
func New() *Manager { return With(Options{}) }

// With returns an empty manager with the given sizes.
func With(o Options) *Manager {
	m := &Manager{cache: newCache(cmp.Or(o.Entries, 1<<16))}
	m.frontend = contract.NewFrontend(m, &m.book, contract.Hooks{Finish: m.finish, Horizon: m.horizon, Active: m.prepared.below}, o.Serializable)
	m.book.Init(&m.commitQueue, m.status, m.oldestOwned)
	m.step = uint64(len(m.cache) / ledger.EvictionSteps)
	m.nextXid.Store(1)
	m.oldestAborted.Store(uint64(noXid))
	m.prepared.top.Store(uint64(noXid))
	m.first.Store(contract.NoGuard)
	m.lost.Write().minXid = noXid
	return m
}

// noXid is the minimum of an empty set of xids.
const noXid = core.MaxXid + 1

// Begin implements [core.Manager]. It corresponds to the prepare step of a RocksDB
// transaction.
func (m *Manager) Begin() core.Xid {
	m.prepareQueue.Lock()
	x := m.PeekNext()
	if x > core.MaxXid {
		m.prepareQueue.Unlock()
		panic(core.ErrExhausted)
	}
	m.prepared.push(x) // I1
	m.nextXid.Add(1)
	m.prepareQueue.Unlock()
	return x
}

// finish commits or aborts. Both enter the cache.
func (m *Manager) finish(f contract.Finish) (uint64, error) {
	m.commitQueue.Lock()
	csn, err := m.book.Decide(&f, m.status(f.Xid))
	if err == nil {
		word := csn
		if f.Kind.Aborts() {
			word |= aborted
		}
		m.addCommitted(f.Xid, word) // I2
		for _, x := range f.Subs {
			m.addCommitted(x, csn)
		}
		m.publish()
		m.prepared.remove(f.Xid, f.Subs) // I1
	}
	m.commitQueue.Unlock()
	return csn, err
}

// publish makes the book's current instant that of new snapshots. It needs commitQueue.
func (m *Manager) publish() {
	if x, old := uint64(m.book.OldestAborted()), m.oldestAborted.Load(); x != old {
		if x > old { // a prune
			m.announced.Store(m.book.Now()) // I5
		}
		m.oldestAborted.Store(x)
	}
	m.published.Store(m.book.Now())
}

// PeekNext implements [core.Manager].
func (m *Manager) PeekNext() core.Xid { return core.Xid(m.nextXid.Load()) }

// Status implements [core.Manager]. If a commit is in progress, Status waits until
// its CSN is published.
func (m *Manager) Status(x core.Xid) core.Status {
	m.commitQueue.Lock()
	defer m.commitQueue.Unlock()
	return m.status(x)
}

// status needs commitQueue.
func (m *Manager) status(x core.Xid) core.Status {
	if x >= m.PeekNext() {
		return core.Unallocated
	}
	if x != core.None && m.finishedBy(x, m.book.Now()) == no {
		return core.Active
	}
	return m.book.Outcome(x)
}

// OldestActive implements [core.Manager].
func (m *Manager) OldestActive() (core.Xid, bool) {
	m.commitQueue.Lock()
	defer m.commitQueue.Unlock()
	next := m.PeekNext()
	if x := m.prepared.oldest(next); x < next {
		return x, true
	}
	return core.None, false
}
