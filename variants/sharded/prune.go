package sharded

import (
	"math"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// PruneAborted implements [core.Pruner] under all locks. It costs O(shards + processors), plus
// O(log n) amortised for each abort. If a guard defers the prune, the call is queued,
// which takes 16 bytes.
func (m *Manager) PruneAborted(below core.Xid) int {
	m.lockGuards()
	defer m.unlockGuards()
	protected := m.oldestProtected()
	m.lock()
	defer m.unlock()
	p := ledger.Prune{Below: below, At: m.startChange()}
	defer m.advanceAll()
	*m.pruned.Write() = p.At
	if m.oldestGuard() != nil { // every live guard is older
		c := m.claims.Write()
		c.deferred = append(c.deferred, p)
		m.await()
		return 0
	}
	m.drop(protected)
	return m.forget([]ledger.Prune{p}, p.At, protected.exists())
}

// startChange starts a change of every shard, and needs their locks. It returns an instant above those of all earlier
// snapshots, and below those of all later ones.
func (m *Manager) startChange() uint64 {
	m.advanceAll()
	at, _ := m.versions()
	return at
}

// settle runs the prunes that no guard defers any more, and drops the forgotten Xids that no guard knew as aborted. It
// needs lockGuards.
func (m *Manager) settle() {
	c, oldest, since := m.claims.Write(), m.oldestGuard(), uint64(math.MaxUint64)
	if oldest != nil {
		since = oldest.At
	}
	if ready, due := c.deferred.Take(since), c.drops.Take(since); len(ready)+len(due) > 0 {
		protected := m.oldestProtected()
		m.lock()
		if len(ready) > 0 {
			at := m.startChange()
			if m.forget(ready, at, protected.exists()) > 0 && oldest != nil {
				c.drops = append(c.drops, ledger.Prune{At: at})
			}
			m.advanceAll()
		}
		m.drop(protected)
		m.unlock()
	}
	m.await()
}

// drop takes out the forgotten Xids that the oldest protected snapshot, if any, knows as committed (I11). Those that
// it leaves for a transaction go with a later prune. It needs every shard's lock.
func (m *Manager) drop(protected hidden) {
	until := uint64(math.MaxUint64)
	if protected.exists() {
		until = protected.at
	}
	for k := range m.shards {
		m.shards[k].fates.Write().aborts.Drop(until)
	}
}

// lostSince reports whether an Xid was pruned after the instant at, and before the oldest protected snapshot. Otherwise
// the shards still have every such Xid (I11). It needs horizon, and no shard's lock.
func (m *Manager) lostSince(at uint64, protected hidden) (lost bool) {
	if m.claims.Read().forgot <= at {
		return false
	}
	m.lock()
	defer m.unlock()
	m.drop(protected) // what was kept for a transaction that has finished
	for k := range m.shards {
		lost = lost || m.shards[k].fates.Read().aborts.LostSince(at)
	}
	return lost
}

// await establishes I9. It needs lockGuards.
func (m *Manager) await() {
	c, first := m.claims.Read(), uint64(0)
	for _, queue := range [...]ledger.Prunes{c.deferred, c.drops} {
		if len(queue) > 0 && (first == 0 || queue[0].At < first) {
			first = queue[0].At
		}
	}
	for k := range m.guards {
		r := m.guards[k].records.Write()
		if r.awaited = 0; r.live.Since() < first {
			r.awaited, first = first, 0
		}
	}
}

// forget runs prunes at the instant at (see [ledger.Aborts.Forget]). It needs lockGuards, and must be part of a change
// of every shard.
func (m *Manager) forget(prunes []ledger.Prune, at uint64, guarded bool) (n int) {
	c, lowest := m.claims.Write(), noXid
	c.spared = false
	for k := range m.shards {
		a := &m.shards[k].fates.Write().aborts
		n += a.Forget(prunes, at, &c.pins, guarded)
		c.spared = c.spared || a.Pinned()
		low, _ := a.Bounds()
		lowest = min(lowest, low)
	}
	if n > 0 {
		c.forgot = at
		m.aborted.Store(uint64(lowest)) // I6
	}
	return n
}
