package sharded

import "xidlab/core"

var _ core.Explainer = (*Manager)(nil)

// The kinds of events in Manager.tally.
const (
	fallbacks = iota
	copies
	copiedXids
)

// Counters implements [core.Explainer] under all locks. The manager counts only
// events of slow paths, so counting adds nothing to a short transaction.
func (m *Manager) Counters() []core.Counter {
	serializable := m.ssi.Counters() // its locks come first
	m.horizon.Lock()
	defer m.horizon.Unlock()
	m.lock()
	defer m.unlock()
	active, aborted := 0, 0
	bound := m.bound()
	for k := range m.shards {
		f := m.shards[k].fates.Read()
		active += f.listed.Len()
		if w := m.shards[k].window(); w.base < bound {
			active += w.active(bound, m.shift)
		}
		aborted += f.aborts.Len()
	}
	return append([]core.Counter{
		{Name: "cuts", Value: m.tally.Sum(fallbacks),
			Meaning: "snapshots that locked all shards because those kept changing"},
		{Name: "copies", Value: m.tally.Sum(copies),
			Meaning: "copies of one shard's list of long transactions; a snapshot makes one after it has changed"},
		{Name: "copied-xids", Value: m.tally.Sum(copiedXids),
			Meaning: "xids in those copies; each takes 8 bytes and is copied while its shard is locked"},
		{Name: "active", Gauge: true, Value: uint64(active),
			Meaning: "active transactions; snapshots share one copy of the long ones"},
		{Name: "aborted", Gauge: true, Value: uint64(aborted),
			Meaning: "aborted xids not yet pruned: a snapshot needs a lookup for any xid from the lowest of them on"},
		{Name: "prunes-waiting", Gauge: true, Value: uint64(len(m.claims.Read().deferred)),
			Meaning: "calls of PruneAborted that wait for older guards"},
	}, serializable...)
}
