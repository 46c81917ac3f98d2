package epoch

import "xidlab/internal/sync/atomic"

// An activity tells a prune in O(1) whether a guard may have lived since it scanned the slots.
//
// The prune resets it before the scan. The scan finds the guards and pushes the claims, so a Retain
// that it does not count looks at the activity afterwards, and before its final capture. The first
// such Retain reports twice: before the capture, and after its announcement.
//
// Only the second report makes the prune start over. If the first did, a prune and a Retain could
// make each other retry for ever: the new scan pushes the claim, and the new capture reports again.
type activity struct{ capturing, announced atomic.Bool }

func (a *activity) reset() {
	if a.capturing.Load() {
		a.capturing.Store(false)
	}
	if a.announced.Load() {
		a.announced.Store(false)
	}
}

// quiet reports whether no Retain has begun a capture since the scan.
func (a *activity) quiet() bool { return !a.capturing.Load() && !a.announced.Load() }

// reportCapture reports whether the caller has to set announced after its announcement.
func (a *activity) reportCapture() bool {
	if a.announced.Load() {
		return false
	}
	a.capturing.Store(true)
	return true
}

// noneLived reports whether no guard lived at the fence at, although the activity is not quiet.
// A new scan pushes the claims. A guard that it misses has been released, and so was reported.
func (g *guards) noneLived(at uint64) bool {
	return g.first(at+1, forPrune) > at && !g.activity.announced.Load()
}
