package procarray

import "xidlab/core"

// ObserveCommitted implements [core.Recoverer]. The xids that it skips need no
// record, because an xid below nextXid that is not in the array counts as finished
// (I1).
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.procArrayLock.Lock()
	defer m.procArrayLock.Unlock()
	m.xidGenLock.Lock()
	defer m.xidGenLock.Unlock()
	isNew, err := m.book.Observe(x, m.status(x))
	if isNew {
		m.cleared.Add(uint64(x + 1 - m.PeekNext()))
		m.nextXid.Store(uint64(x) + 1)
		*m.xmax.Write() = x + 1 // I2
	}
	return err
}

// active returns the active xids below next. It needs procArrayLock.
func (m *Manager) active(next core.Xid) []core.Xid {
	a := m.array.Read()
	xids := make([]core.Xid, len(a.xids))
	return xids[:a.collect(xids, next)]
}
