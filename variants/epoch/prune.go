package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/prunes"
	"xidlab/variants/epoch/internal/status"
)

// PruneAborted makes the unpinned aborts below an xid count as committed, and returns their number. It
// takes effect in O(1), and then counts by reading the log from where the last prune stopped. If
// guards exist, it returns 0, and the prune runs when the last of them is released. A deferred prune
// occupies 32 bytes. PruneAborted takes the maintenance mutex, unless it finds nothing to do.
func (m *Manager) PruneAborted(below core.Xid) int {
	if m.log.IsClean(below) {
		return 0
	}
	m.maintenance.Lock()
	pruned, done := m.pruneOrDefer(below)
	m.guards.SetThrottled(false)
	m.maintenance.Unlock()
	// Each deferred prune leaves a rule that only compaction removes. Compact here too, in case no Begin does.
	if done || m.log.Current().RulesPileUp() {
		m.log.Compact(&m.guards)
	}
	return pruned
}

// pruneOrDefer prunes at an instant without guards, or else defers the prune.
func (m *Manager) pruneOrDefer(below core.Xid) (pruned int, done bool) {
	if m.deferPrune(below) {
		return 0, false
	}
	m.runDeferred(0) // run the deferred prunes first, so that their aborts are not counted here
	d := m.log.Current()
	p := d.Prunes().NewPending(&m.words, d.Settled(), below, clock.Never)
	m.log.UpdatePrunes(func(l *prunes.List) { l.Start(p) }) // I10: publish the rule before obtaining the CSN
	for {
		w := p.Load()
		fence := m.clock.Fence()
		if m.guards.Quiet() { // no Retain has run since deferPrune's scan, so no guard existed at the fence
			if m.decidePrune(p, w, fence) {
				break
			}
			continue
		}
		if m.guards.NoneLived(fence) && p.Decide(w, fence) {
			break
		}
		m.guards.SetThrottled(true)
		if m.deferPrune(below) {
			return 0, false // the deferred prune replaces p, which stays undecided
		}
	}
	pruned, rule, mark := m.log.CountPruned(p.Rule())
	m.log.UpdatePrunes(func(l *prunes.List) { l.Finish(rule, false) })
	pins := *m.pins()
	pins.Mark = mark
	m.setPins(&pins)
	m.guards.SetWaiting(0)
	return pruned, true
}

// decidePrune is [prunes.Pending.Decide] with a faster retry for the hardware clock, as in tryFinish: it uses the bound
// that a reader has pushed as the next fence (I17). If p was not deferred, it retries only while no guard has appeared.
func (m *Manager) decidePrune(p *prunes.Pending, w status.Word, fence uint64) bool {
	for !p.Decide(w, fence) {
		if !m.clock.IsHardware() {
			return false
		}
		w = p.Load()
		fence = max(fence, w.CSN())
		if !p.Deferred() && !m.guards.Quiet() { // check for guards again, now that the fence has moved
			return false
		}
	}
	return true
}

// awaitPrune blocks until the current PruneAborted has ended. Release calls it if new guards keep that prune retrying.
func (m *Manager) awaitPrune() {
	m.maintenance.Lock()
	defer m.maintenance.Unlock()
}
