package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/prunes"
)

// deferPrune defers a prune if a guard exists. The caller holds the maintenance mutex.
//
// A prune makes aborted xids count as committed, which is safe only once no older guard can see their rows. For example,
// xid 7 has aborted, reader A has a guard at CSN 10, and a vacuum calls PruneAborted(8):
//
//  1. deferPrune takes the fence 12, and sets the signal "waiting" to 12.
//  2. It scans the slots and finds A. It installs a directory that lists the prune as waiting for the
//     guards up to 12. PruneAborted returns 0.
//  3. Reader B takes a guard at 13. The prune does not wait for B, so new readers cannot delay it forever.
//  4. A's Release ends its guard and reads the signal; a session does so only if step 2 has marked its
//     guard (I20). No other live guard is at 12 or below, so it calls runDeferred. That checks the
//     guards again, and installs a directory in which the prune has started.
//  5. completePrune gives the prune the CSN 15, and replaces it by a rule. Snapshots from 15 on see 7 as
//     committed, and B still sees it as aborted. Only then does A's Release free its slot.
//
// If A's Release falls between the scan and the CAS of step 2, it sees the signal, but finds no prune in the directory. It
// installs a copy of the directory anyway. The CAS of step 2 then fails, and the next scan finds no guard.
//
// Steps 4 and 5 do not take the maintenance mutex: if its holder stalled, A's slot would stay held and the log would grow.
// So the directory has the three things that they need. These are the deferred prunes, the pins whose aborts must stay, and
// the latest guard of RetainSnapshot. That is the only kind of guard that can appear at 12 or below after step 2.
//
//	I19 A Release starts a deferred prune by a CAS of the directory from which it read all three. Pin,
//	    Unpin, RetainSnapshot and deferPrune complete a started prune before their own CAS. Only
//	    while no prune is deferred do Pin and Unpin change the pins without that CAS.
//
// Step 2 may find only guards above the fence. The prune cannot be deferred then, because no Release would run it. Unlike
// in step 5, it cannot run either: the contract defers a new prune while any guard exists. So deferPrune takes a new fence,
// and makes every Release wait until the prune has returned. A waiting thread takes no new guard, which bounds the retries.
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

// runDeferred is step 4 of the example at deferPrune. It runs, at one CSN, the deferred prunes whose guards have all
// been released. Release passes the value of the signal "waiting", and other callers pass 0.
func (m *Manager) runDeferred(waiting uint64) {
	for retry := false; ; retry = true {
		d := m.afterDeferredPrune()
		list, last := d.Prunes(), waiting
		if n := list.Waiting(); n > 0 {
			last = max(last, list.WaitsFor(n-1))
		}
		if last == 0 {
			return
		}
		// The directory has changed since the caller's guard ended. So a deferPrune that counted that guard has either
		// installed its prune already, or will fail its CAS. Its fence is at most waiting. Later prunes are left to their
		// own guards, because a stream of them could starve the caller.
		if retry && waiting != 0 && list.Ready(waiting+1) == 0 {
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

// completePrune is step 5 of the example at deferPrune. It gives p its CSN, and then replaces p by its rule in the
// directory. Another thread may have done either already. helper is true if the caller did not start p.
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
