package guards

import (
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/counter"
)

// signals pass between guards and prunes. A prune may take effect only at an instant without guards,
// or else waits for the Releases of the guards that it has found.
//
// Two flags tell a prune in O(1) whether a guard has appeared since its scan of the slots. The prune
// clears them before the scan, which pushes every claim. So a Retain that the scan does not count
// captures afterwards. It sets capturing before that, and announced after its announcement.
//
// Only announced makes the prune start over. If capturing did, a prune and a Retain could livelock:
// each new scan pushes the claim, and each new capture sets the flag again.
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

// ReportCapture precedes each capture of Retain. It returns whether ReportAnnouncement must follow.
func (t *Table) ReportCapture() bool {
	if t.announced.Load() {
		return false
	}
	t.capturing.Store(true)
	return true
}

// ReportAnnouncement follows a successful Announce.
func (t *Table) ReportAnnouncement() { t.announced.Store(true) }

// Quiet reports whether no Retain has begun a capture since ResetReports.
func (t *Table) Quiet() bool { return !t.capturing.Load() && !t.announced.Load() }

// NoneLived reports whether no guard existed at this fence of the clock, even if the table is not
// Quiet. It scans again. A guard that the scan misses was released, and so has set announced.
func (t *Table) NoneLived(fence uint64) bool {
	return t.OldestLive(fence+1) > fence && !t.announced.Load()
}

// SetWaiting tells Release that a prune waits for the guards up to csn, or with 0 that none waits.
func (t *Table) SetWaiting(csn uint64) { t.waiting.Store(csn) }

// ClearWaiting undoes SetWaiting(csn), unless a later prune waits.
func (t *Table) ClearWaiting(csn uint64) { t.waiting.CompareAndSwap(csn, 0) }

// SetFirstWaiting tells Release that every deferred prune waits for the guards up to csn.
func (t *Table) SetFirstWaiting(csn uint64) { counter.RaiseTo(&t.waitingFirst, csn) }

// SetThrottled says whether each Release must wait for the prune that is under way.
func (t *Table) SetThrottled(on bool) {
	if on || t.throttled.Load() {
		t.throttled.Store(on)
	}
}

// stillDeferred reports whether a live guard holds back all deferred prunes. A Release that finds
// such a guard can leave the prunes to that guard's Release.
func (t *Table) stillDeferred() bool {
	first := t.waitingFirst.Load()
	return t.OldestLive(0) <= first // with 0, the scan pushes no claim
}
