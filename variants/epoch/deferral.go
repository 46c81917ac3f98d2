package epoch

import (
	"slices"
	"sort"

	"xidlab/core"
)

// A deferral is a prune that waits for the guards announced at or below at. It covers what had
// aborted by then, below its bound.
//
// The Release of the last such guard runs the prune before it frees its slot. It must not wait
// for the maintenance mutex there: a thread that stalls with the mutex would hold the horizon
// through that slot, and the log would grow. So the deferrals, the pins and the last granted
// RetainSnapshot are all in the directory, and one compare-and-swap orders a prune with them (I19):
//
//   - A Release loads the directory, finds the oldest guard, and replaces the deferrals that wait
//     no longer by a pending prune. It starts over if the directory has changed.
//   - A thread that needs to follow the pending prune completes it first.
//   - PruneAborted loads the directory, finds a guard, and appends a deferral. If that guard has
//     ended meanwhile, its Release has replaced the directory, so PruneAborted starts over.
type deferral struct {
	below core.Xid
	at    uint64
	reach core.Xid // the largest bound since the list was last empty
}

// deferrals ascend in at.
type deferrals []deferral

// cover reports whether one of ds covers the xids below end that have aborted by the CSN last.
func (ds deferrals) cover(end core.Xid, last uint64) bool {
	from := sort.Search(len(ds), func(i int) bool { return ds[i].at >= last })
	return slices.ContainsFunc(ds[from:], func(d deferral) bool { return end <= d.below })
}

// deferPrune makes a prune wait, if a guard lives. If none does, no guard is captured for as long
// as the activity stays quiet.
//
// A new fence means that a guard was captured after the last one. Once throttled is set, a Release
// waits for the caller, so each thread causes two new fences at most. Caller has the turn.
func (m *Manager) deferPrune(below core.Xid) (deferred bool) {
	for {
		m.guards.activity.reset()
		at := m.clock.fence()
		m.waiting.Store(at) // before the slots: see slot.Release
		for {
			d := m.afterDeferredPrune() // I19: before the slots
			oldest := m.guards.first(at+1, forPrune)
			if oldest == never {
				return false
			}
			if oldest > at {
				break
			}
			next := new(*d)
			next.prunes.pending = nil // the caller's own attempt, if any
			next.prunes.addDeferral(min(below, m.PeekNext()), at)
			if m.dir.CompareAndSwap(d, next) {
				raiseTo(&m.waitingFirst, next.prunes.deferred[0].at)
				return true
			}
		}
		m.throttled.Store(true)
	}
}

// addDeferral appends a deferral. An older one is not merged into it even if it covers more and
// waits for the same guards: a snapshot from between the two may be retained yet.
func (l *pruneList) addDeferral(below core.Xid, at uint64) {
	reach := below
	if n := len(l.deferred); n > 0 {
		reach = max(reach, l.deferred[n-1].reach)
	}
	l.deferred = append(l.deferred, deferral{below, at, reach})
}

// stillDeferred reports whether a guard lives for which all deferred prunes wait. A Release that finds
// one after its own end has no prune to run: that guard's Release comes later.
func (m *Manager) stillDeferred() bool {
	first := m.waitingFirst.Load()
	return m.guards.first(0, forPrune) <= first
}

// pruneDeferred runs the prunes whose guards have gone, all at one CSN: they are part of the
// Releases of these. It reads no word of the log. waiting is the value that a Release has loaded
// after its guard's end, or 0. Lock-free: a retry means that another directory was installed.
func (m *Manager) pruneDeferred(waiting uint64) {
	for {
		d := m.afterDeferredPrune()
		deferred, last := d.prunes.deferred, waiting
		if len(deferred) > 0 {
			last = max(last, deferred[len(deferred)-1].at)
		}
		if last == 0 {
			return
		}
		d.prunes.granted.complete() // before the slots
		oldest := m.guards.first(last+1, forPrune)
		n := sort.Search(len(deferred), func(i int) bool { return deferred[i].at >= oldest })
		if n == 0 && oldest <= last {
			return
		}
		// With n == 0, a PruneAborted may have found the caller's guard and not deferred yet.
		next := new(*d)
		if n > 0 {
			next.proposeDeferred(n)
		}
		if !m.dir.CompareAndSwap(d, next) {
			continue
		}
		if n > 0 {
			m.complete(next.prunes.pending, true)
			// Not before: a Release that sees that nothing waits for it returns, and what its
			// guard kept must have been forgotten by then.
			m.publishWaiting(deferred, n)
		}
		return
	}
}

// proposeDeferred replaces the first n deferrals of d by a pending prune. It is O(1): a longer step
// between the load of the directory and its compare-and-swap would let writers starve a Release.
func (d *directory) proposeDeferred(n int) {
	l, last := &d.prunes, d.prunes.deferred[n-1]
	p := &prune{rule: d.newRule(last.reach, last.at), deferred: true}
	if last.below < last.reach { // otherwise the last covers what the others do
		p.rule.parts = l.deferred[:n]
	}
	if l.pending, l.deferred = p, l.deferred[n:]; len(l.deferred) == 0 {
		l.deferred = nil // frees the array
	}
}

// publishWaiting tells Release that the first n of these deferrals have taken effect.
func (m *Manager) publishWaiting(deferred []deferral, n int) {
	if n < len(deferred) {
		raiseTo(&m.waitingFirst, deferred[n].at)
	} else {
		m.waiting.CompareAndSwap(deferred[n-1].at, 0) // a later PruneAborted has a larger fence
	}
}

// afterDeferredPrune returns a current directory in which no deferred prune is pending.
func (m *Manager) afterDeferredPrune() *directory {
	for {
		d := m.dir.Load()
		p := d.prunes.pending
		if p == nil || !p.deferred {
			return d
		}
		m.complete(p, false)
	}
}

// complete decides the deferred prune p and replaces it by its rule, unless another thread has.
func (m *Manager) complete(p *prune, proposer bool) {
	for {
		w, at := p.word.Load(), m.clock.fence()
		if p.decide(w, at) || m.overtakePrune(p, at, nil) {
			break
		}
	}
	for d := m.dir.Load(); d.prunes.pending == p; d = m.dir.Load() {
		next := new(*d)
		if next.prunes.pending = nil; !proposer {
			next.prunes.rules = slices.Clip(next.prunes.rules) // only the proposer appends in place
		}
		next.prunes.add(p.decided())
		if m.dir.CompareAndSwap(d, next) {
			return
		}
	}
}
