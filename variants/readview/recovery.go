package readview

import (
	"slices"

	"xidlab/core"
)

// ObserveCommitted implements [core.Recoverer]. The xids that it skips need no
// record, because an xid below nextID that is not in the vector counts as finished
// (I1).
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	isNew, err := m.book.Observe(x, m.status(x))
	if isNew {
		m.nextID.Store(uint64(x) + 1) // I3: no view is reused after this
	}
	return err
}

// active returns the active xids. It needs mutex, which also excludes Begin.
func (m *Manager) active(core.Xid) []core.Xid { return slices.Clone(*m.ids.Read()) }
