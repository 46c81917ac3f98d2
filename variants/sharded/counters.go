package sharded

import "xidlab/core"

var _ core.Explainer = (*Manager)(nil)

// Counters implements [core.Explainer] under all locks. The manager counts only
// events that happen under its locks, so counting adds no synchronization.
func (m *Manager) Counters() []core.Counter {
	serializable := m.ssi.Counters() // its locks come first
	m.horizon.Lock()
	defer m.horizon.Unlock()
	m.lock()
	defer m.unlock()
	c := m.cuts.Read()
	active, aborted := 0, 0
	bound := m.bound()
	for k := range m.shards {
		f := m.shards[k].fates.Read()
		active += f.active.Len()
		if f.frontier < bound {
			active += int((bound-1-f.frontier)>>m.shift + 1)
		}
		aborted += f.aborts.Len()
	}
	return append([]core.Counter{
		{Name: "cuts", Value: c.taken, Meaning: "snapshots that locked all shards because a transaction had finished; the others took no lock"},
		{Name: "copies", Value: c.copied, Meaning: "snapshots that copied the shards' active lists"},
		{Name: "copied-xids", Value: c.listed, Meaning: "xids that snapshots copied from the shards' active lists; each takes 8 bytes and is copied while commits and aborts are blocked"},
		{Name: "active", Gauge: true, Value: uint64(active), Meaning: "active transactions; each adds 8 bytes to a snapshot's copy of the active set"},
		{Name: "aborted", Gauge: true, Value: uint64(aborted), Meaning: "aborted xids not yet pruned: a snapshot needs a lookup for any xid between the lowest and the highest of them"},
		{Name: "prunes-waiting", Gauge: true, Value: uint64(len(m.claims.Read().deferred)), Meaning: "calls of PruneAborted that wait for older guards"},
	}, serializable...)
}
