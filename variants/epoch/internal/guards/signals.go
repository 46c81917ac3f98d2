package guards

import (
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
)

// signals lets guards and prunes notice each other without a lock, and usually with one scan of the slots. A prune either takes effect
// at an instant without guards, or is deferred until the guards that it has found are released.
//
// For example, xid 7 has aborted, and a vacuum calls PruneAborted(8) beside reader A. The prune clears both flags, takes the
// fence 12, sets waiting to 12, and scans the slots. What follows depends on how far A has got:
//
//   - A has a guard at CSN 10. The scan finds it, and the prune is deferred; see epoch's deferPrune. A's
//     Release sees that waiting is at least 10. It runs the prune, unless that waits for another guard too.
//   - A has not announced a guard, and stays idle. Both flags stay clear, so the prune knows in O(1)
//     that no guard exists (Quiet), and takes effect.
//   - A captures a snapshot after the scan, and sets capturing first. Even an earlier Retain has to capture
//     again, because the scan has changed its claim (I7). The prune scans a second time, which changes A's
//     claim again. A's announcement then fails, so the prune precedes A's guard and takes effect (NoneLived).
//   - A has also announced that snapshot, and set announced. The prune starts over, and sets throttled. A
//     can take further guards, but its next Release waits until the prune has returned.
//
// The last two cases need separate flags. If capturing made the prune start over, the two threads could livelock: each new
// scan would push the claim, and each new capture would set the flag again.
type signals struct {
	capturing, announced atomic.Bool // a Retain has begun a capture, or has announced a guard, since the prune cleared them

	waiting      atomic.Uint64 // some prune may wait for the guards up to this CSN; if it is 0, none does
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
