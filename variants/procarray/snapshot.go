package procarray

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

type connection = contract.Connection[backend]

// A backend is the state of one connection.
type backend struct {
	local  sync.Cell[local]
	xmin   atomic.Pointer[contract.Copy] // the oldest registered snapshot, or nil (I5)
	member member
}

// local is the part of a backend that other threads do not read.
type local struct {
	cache
	registered ledger.Guards[*contract.Copy]
	spare      []*guard
}

// A cache is what a backend keeps from one snapshot to the next.
type cache struct {
	last   *contract.Copy // the previous snapshot
	xip    []core.Xid     // scan buffer
	copier contract.Copier
}

// dropSnapshot frees what b keeps of a large array, which it may not scan again for a long time.
func (b *backend) dropSnapshot() {
	l := b.local.Write()
	l.cache = cache{}
}

// Snapshot implements [core.Manager]. It scans the array unless nothing has finished
// since the connection's previous snapshot. A transaction's first one becomes its xmin.
func (m *Manager) Snapshot(self core.Xid) (s core.Snapshot) {
	c := m.connections.Acquire()
	m.procArrayLock.RLock()
	data, next := m.snapshotData(&c.State.local.Write().cache), m.PeekNext()
	data.Fill(&s, self, next)
	if _, owner, _, _, _ := s.Parts(); owner != core.None {
		a := m.array.Read()
		if xmin := &a.xmins[a.find(owner)]; xmin.Load() == nil {
			xmin.Store(data) // I5; a concurrent call stores a copy of the same instant
		}
	}
	m.procArrayLock.RUnlock()
	c.Unlock()
	return s
}

// oldestOwned returns the oldest xmin of a transaction, or nil. It needs procArrayLock.
func (m *Manager) oldestOwned() (oldest contract.Reader) {
	a, at := m.array.Read(), contract.NoGuard
	for i := range a.xids {
		if xmin := a.xmins[i].Load(); xmin != nil && xmin.At() < at {
			oldest, at = xmin, xmin.At()
		}
	}
	return oldest
}

// snapshotData needs procArrayLock.
func (m *Manager) snapshotData(l *cache) *contract.Copy {
	if l.last != nil && l.last.At() == m.book.Now() { // I3
		return l.last
	}
	a, xmax := m.array.Read(), *m.xmax.Read()
	if len(l.xip) != cap(a.xids) {
		l.xip = make([]core.Xid, cap(a.xids))
	}
	n := a.collect(l.xip, xmax)
	l.last = l.copier.Copy(&m.book, l.xip[:n], xmax, contract.Unsorted)
	return l.last
}
