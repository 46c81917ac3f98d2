package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/prunes"
)

// deferPrune defers a prune if a guard exists. The caller holds the maintenance mutex.
//
// The Release of the last such guard runs the prune before it frees its slot. That Release must not wait for the
// maintenance mutex: if the mutex's holder stalled, the slot would stay held and the log would grow. So the directory
// holds the three things that Release needs: the deferred prunes, the pins, and RetainSnapshot's latest guard.
//
//	I19 A Release starts a deferred prune by a CAS of the directory from which it read all three. Pin,
//	    Unpin, RetainSnapshot and deferPrune complete a started prune before their own CAS.
//
// deferPrune first takes a fence: a CSN that separates earlier snapshots from later ones. If the guard that it finds is
// released meanwhile, the Release replaces the directory, and deferPrune scans again. If all guards are newer than the
// fence, it takes a new fence and makes every Release wait for this prune. So each thread causes at most two retries.
func (m *Manager) deferPrune(below core.Xid) (deferred bool) {
	for {
		m.guards.ResetReports()
		fence := m.clock.Fence()
		m.guards.SetWaiting(fence) // set before the slots are read, so that no Release misses this prune
		for {
			d := m.afterDeferredPrune() // I19: load the directory before reading the slots
			oldest := m.guards.OldestLive(fence + 1)
			if oldest == clock.Never {
				return false
			}
			if oldest > fence {
				break
			}
			next := *d.Prunes()
			if next.Defer(min(below, m.PeekNext()), fence); m.log.SwapPrunes(d, &next) {
				m.guards.SetFirstWaiting(next.WaitsFor(0))
				return true
			}
		}
		m.guards.SetThrottled(true)
	}
}

// runDeferred runs, at one CSN, the deferred prunes whose guards have all been released. It reads no transaction's
// status word, and retries only if another directory was installed. Release passes the CSN up to which it saw a prune
// waiting for guards. Other callers pass 0.
func (m *Manager) runDeferred(waiting uint64) {
	for {
		d := m.afterDeferredPrune()
		list, last := d.Prunes(), waiting
		if n := list.Waiting(); n > 0 {
			last = max(last, list.WaitsFor(n-1))
		}
		if last == 0 {
			return
		}
		list.Granted.Complete() // help a stalled RetainSnapshot, so that the scan below counts its guard
		oldest := m.guards.OldestLive(last + 1)
		n := list.Ready(oldest)
		if n == 0 && oldest <= last {
			return
		}
		next := *list
		if n > 0 {
			next.StartDeferred(&m.words, d.Settled(), n)
		}
		// Swap even if n is 0: a concurrent deferPrune that saw the caller's guard must fail its CAS and retry.
		if !m.log.SwapPrunes(d, &next) {
			continue
		}
		if n > 0 {
			m.completePrune(next.Pending(), false)
			m.clearWaiting(list, n) // clear the signal last, or another Release could return before the prune takes effect
		}
		return
	}
}

// clearWaiting tells Release that the first n deferred prunes of the list have taken effect.
func (m *Manager) clearWaiting(list *prunes.List, n int) {
	if n < list.Waiting() {
		m.guards.SetFirstWaiting(list.WaitsFor(n))
	} else {
		m.guards.ClearWaiting(list.WaitsFor(n - 1))
	}
}

// afterDeferredPrune completes any deferred prune that has started, and returns the current directory.
func (m *Manager) afterDeferredPrune() *commitlog.Directory {
	for {
		d := m.log.Current()
		p := d.Prunes().Pending()
		if !p.Deferred() {
			return d
		}
		m.completePrune(p, true)
	}
}

// completePrune gives the deferred prune p its CSN, and then replaces p by its rule in the directory. Another thread
// may have done either step already. helper is true if the caller did not start p.
func (m *Manager) completePrune(p *prunes.Pending, helper bool) {
	for !m.decidePrune(p, p.Load(), m.clock.Fence()) {
	}
	for d := m.log.Current(); d.Prunes().Pending() == p; d = m.log.Current() {
		next := *d.Prunes()
		if next.Finish(p.Rule(), helper); m.log.SwapPrunes(d, &next) {
			return
		}
	}
}
