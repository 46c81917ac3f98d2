package readview

import (
	"xidlab/core"
	"xidlab/internal/ledger/contract"
)

// OldestRequired implements [core.Retainer]. It derives the horizon from the oldest
// open read view.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	h := m.horizon()
	return h, h < m.PeekNext()
}

// horizon needs mutex.
func (m *Manager) horizon() core.Xid {
	h := m.PeekNext()
	if ids := *m.ids.Read(); len(ids) > 0 {
		h = ids[0]
	}
	return m.book.Horizon(h, m.oldestReader())
}

// oldestReader returns the ids of the oldest view that is open or can be reopened, or nil.
// It takes the older views off the list, so that no purge passes them again. A closed view
// that can be reopened is current (I3), so neither it nor a newer view lowers the horizon.
// It needs mutex, under which nextID is constant.
func (m *Manager) oldestReader() contract.Reader {
	views := m.views.Write()
	for e := views.Oldest(); e != nil; e = views.Oldest() {
		if !m.retire(e.State) {
			return e.State.ids
		}
	}
	return nil
}

// oldestOwned returns the ids of the oldest result of Snapshot whose owner is active, or nil. It needs mutex.
func (m *Manager) oldestOwned() contract.Reader {
	if o := m.owners.Write().Oldest(m.isActive); o != nil {
		return o.State
	}
	return nil
}

// retire takes v off the list and reports true, unless v is open or can be reopened. It needs mutex.
func (m *Manager) retire(v *view) bool {
	if v.open.Load() || v.ids.Empty() && v.ids.Xmax() == m.PeekNext() {
		return false
	}
	if v.client != nil {
		return v.client.evict()
	}
	return m.views.Write().Remove(&v.entry)
}

// PruneAborted implements [core.Pruner].
func (m *Manager) PruneAborted(below core.Xid) (forgotten int) {
	m.connections.Exclusively(&m.mutex, func() {
		forgotten = m.settle(func(oldest uint64) int { return m.book.Prune(below, oldest) })
	})
	return forgotten
}

// settle calls run with the instant of the oldest open view, which cannot close meanwhile. It needs
// every connection and mutex.
func (m *Manager) settle(run func(oldest uint64) int) (forgotten int) {
	v := m.oldestOpen()
	forgotten = run(m.views.Read().Since())
	m.settled.Store(m.book.Now()) // I3
	if v != nil && v.client != nil && !m.book.Awaits(v.ids.At()) {
		v.client.state.Store(open) // or else overlapping views would watch each other forever
	}
	return forgotten
}

// oldestOpen returns the oldest open view or nil, and takes the closed views before it off the
// list. It needs every connection and mutex.
func (m *Manager) oldestOpen() *view {
	views := m.views.Write()
	for e := views.Oldest(); e != nil; e = views.Oldest() {
		switch v := e.State; {
		case v.open.Load() || v.client != nil && v.client.watch():
			return v
		case v.client == nil:
			v.unlist()
		}
	}
	return nil
}
