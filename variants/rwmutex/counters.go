package rwmutex

import "xidlab/core"

var _ core.Explainer = (*Manager)(nil)

// Counters implements [core.Explainer] under the read lock. It reports only
// existing state, because counting events under the read lock would need atomic
// operations.
func (m *Manager) Counters() []core.Counter {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s := m.state.Read()
	return append([]core.Counter{
		{Name: "instants", Value: s.now, Meaning: "changes to the set of visible transactions, each under the write lock; the next snapshot copies the active set again"},
		{Name: "active", Gauge: true, Value: uint64(s.active.Len()), Meaning: "active transactions; each adds 8 bytes to a snapshot's copy of the active set"},
		{Name: "aborted", Gauge: true, Value: uint64(s.aborts.Len()), Meaning: "aborted xids not yet pruned: a snapshot needs a lookup for any xid between the lowest and the highest of them"},
		{Name: "prunes-waiting", Gauge: true, Value: uint64(len(s.deferred)), Meaning: "calls of PruneAborted that wait for older guards"},
	}, m.ssi.Counters()...)
}
