package guards

import (
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
)

// signals holds the flags and CSNs through which guards and prunes coordinate. A prune either takes effect at an
// instant without guards, or is deferred until the guards that it has found are released.
//
// Two flags tell a prune in O(1) whether a guard has appeared since it scanned the slots. The prune clears both before
// the scan, and the scan pushes every claim. So a Retain that the scan does not count must capture its snapshot after
// the scan. That Retain sets the first flag before it captures, and the second after it announces.
//
// Only the second flag makes the prune start over. If the first did too, a prune and a Retain could livelock: each new
// scan would push the claim, and each new capture would set the flag again.
type signals struct {
	capturing, announced atomic.Bool

	waiting      atomic.Uint64 // some prune waits for the guards up to this CSN; 0 if none waits
	waitingFirst atomic.Uint64 // every deferred prune waits for the guards up to this CSN
	throttled    atomic.Bool   // new guards have made a prune retry, so each Release waits for it
	runDeferred  func(waiting uint64)
	awaitPrune   func()
}

// ResetReports clears both flags. A prune calls it before it scans the slots.
func (t *Table) ResetReports() {
	if t.capturing.Load() {
		t.capturing.Store(false)
	}
	if t.announced.Load() {
		t.announced.Store(false)
	}
}

// ReportCapture tells prunes that Retain is about to capture a snapshot. If it returns true, Retain must call
// ReportAnnouncement after a successful Announce.
func (t *Table) ReportCapture() bool {
	if t.announced.Load() {
		return false
	}
	t.capturing.Store(true)
	return true
}

// ReportAnnouncement tells prunes that Retain has announced a guard.
func (t *Table) ReportAnnouncement() { t.announced.Store(true) }

// Quiet reports whether no Retain has begun a capture since ResetReports.
func (t *Table) Quiet() bool { return !t.capturing.Load() && !t.announced.Load() }

// NoneLived returns true only if no guard existed at the fence. Unlike Quiet, it scans the slots again. A guard that
// was released since the fence escapes the scan, but its Retain has set the flag t.announced.
func (t *Table) NoneLived(fence uint64) bool {
	return t.OldestLive(fence+1) > fence && !t.announced.Load()
}

// SetWaiting tells Release that a prune waits for the guards up to csn, or with 0 that none waits.
func (t *Table) SetWaiting(csn uint64) { t.waiting.Store(csn) }

// ClearWaiting undoes SetWaiting(csn), unless a later prune waits.
func (t *Table) ClearWaiting(csn uint64) { t.waiting.CompareAndSwap(csn, 0) }

// SetFirstWaiting tells Release that every deferred prune waits for the guards up to csn.
func (t *Table) SetFirstWaiting(csn uint64) { counter.RaiseTo(&t.waitingFirst, csn) }

// SetThrottled sets whether each Release must wait for the prune that is under way.
func (t *Table) SetThrottled(on bool) {
	if on || t.throttled.Load() {
		t.throttled.Store(on)
	}
}

// stillDeferred reports whether a live guard holds back all deferred prunes. A Release that finds
// such a guard can leave the prunes to that guard's Release.
func (t *Table) stillDeferred() bool {
	first := t.waitingFirst.Load()
	return t.OldestLive(0) <= first // with the CSN 0, the scan pushes no claim
}
