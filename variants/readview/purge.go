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
	oldest, _ := m.views.Read().oldestOpen()
	return m.book.Horizon(h, oldest)
}

// PruneAborted implements [core.Pruner].
func (m *Manager) PruneAborted(below core.Xid) (forgotten int) {
	m.connections.Exclusively(&m.mutex, func() {
		_, at := m.views.Read().oldestOpen()
		forgotten = m.book.Prune(below, at)
	})
	return forgotten
}

// A viewList holds open and closed views in the order of their instants (I2).
type viewList struct{ oldest, newest *view }

// oldestOpen returns the ids of the oldest open view and its instant.
func (l *viewList) oldestOpen() (contract.Reader, uint64) {
	for v := l.oldest; v != nil; v = v.newer {
		if v.open.Load() {
			return v.ids, v.ids.At()
		}
	}
	return nil, contract.NoGuard
}

// place gives v new ids and moves it to their position, in O(1) if they are current.
func (l *viewList) place(v *view, ids *contract.Copy) {
	if v.ids != nil {
		l.unlink(v)
	}
	v.ids, v.older, v.newer = ids, l.newest, nil
	for v.older != nil && v.older.ids.At() > ids.At() {
		v.older, v.newer = v.older.older, v.older
	}
	l.join(v.older, v)
	l.join(v, v.newer)
}

func (l *viewList) unlink(v *view) {
	l.join(v.older, v.newer)
	v.older, v.newer = nil, nil
}

// join makes two views adjacent; nil stands for an end of the list.
func (l *viewList) join(older, newer *view) {
	if older == nil {
		l.oldest = newer
	} else {
		older.newer = newer
	}
	if newer == nil {
		l.newest = older
	} else {
		newer.older = older
	}
}
