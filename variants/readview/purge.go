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
		if v := e.State; v.open.Load() || v.ids.Empty() && v.ids.Xmax() == m.PeekNext() {
			return v.ids
		}
		views.Remove(e)
	}
	return nil
}

// PruneAborted implements [core.Pruner].
func (m *Manager) PruneAborted(below core.Xid) (forgotten int) {
	m.connections.Exclusively(&m.mutex, func() {
		forgotten = m.book.Prune(below, m.oldestOpen())
	})
	return forgotten
}

// oldestOpen returns the instant of the oldest open view, and takes the closed views before it
// off the list. It needs every connection and mutex.
func (m *Manager) oldestOpen() uint64 {
	views := m.views.Write()
	for e := views.Oldest(); e != nil && !e.State.open.Load(); e = views.Oldest() {
		e.State.unlist()
	}
	return views.Since()
}
