package epoch

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
)

// A compaction is one attempt to install a directory that keeps less. It takes no lock: it
// computes its changes from one directory, and publishes them by one compare-and-swap. Until then
// it writes only what changes no answer and what any other thread would write too. So a thread
// that stalls in it delays no other compaction (I18).
//
// It gives up if another compaction is installed first. That one started from the same segments,
// so one of any two makes progress. Only the winner reuses arrays. A loser may have read an array
// in its next generation, but nothing that it has computed is published, and it checks the
// header before each write (I13).
//
// Other changes of the directory do not touch existing segments, and a compaction adopts them.
type compaction struct {
	d       *directory
	oldest  uint64 // a CSN that every guard has reached
	swept   uint64 // the CSN of the last rule that the sweep applies, or 0
	lost    uint64 // the largest CSN that the changes drop
	budget  int    // see effort
	framing bool   // a guard needs a frame that was made earlier
	changes []change
	unused  []*frameRef // to be cleared once the changes are installed
	scratch []uint64    // for the bits of a frame
}

// A compaction spends its effort three times: on the sweep, the older segments and the newest. It
// must end well within a time slice. Otherwise every thread that makes a segment would repeat the
// same work, and be preempted in it too. A backlog is worked off by several compactions.
//
// The unit of effort is the time to scan a word.
const (
	rewrite = 12  // a word that is copied
	look    = 64  // a segment that is visited; half for a set of aborts
	again   = 512 // an older one that stays as it is, of which thousands may wait for one guard
)

// effort pays for rewriting three arrays, whatever their size, so that compaction outruns allocation.
func (d *directory) effort() int { return max(1<<17, 32<<d.shift) }

// slotCost is how many xids pay for reading one guard slot.
const slotCost = 8

// collect is called once in a segment, by the Begin that adds the next one.
func (m *Manager) collect() {
	m.guards.age(1 + 1<<m.shift/slotCost)
	m.trim()
}

// trim runs a compaction. What it replaces stays reachable from older snapshots, unless it is
// reused.
func (m *Manager) trim() {
	// I7: the clock before the slots. The directory after them: a deferred prune enters it before
	// the slot of its last guard is free.
	c := compaction{oldest: m.guards.oldest(m.clock.now())}
	c.d = m.dir.Load()
	d, next := c.d, *c.d
	var completed int
	next.prunes.sweep, completed = c.sweep()
	next.round = c.collapse()
	slices.SortFunc(c.changes, change.compare)
	c.changes = d.fuse(slices.CompactFunc(c.changes, func(a, b change) bool { return a.index == b.index }))
	c.lost = max(c.lost, d.gapsUpTo(c.oldest))

	next.trims++
	next.collapsed = max(d.collapsed, c.lost)
	next.replace(c.changes)
	next.settled = next.firstUnsettled(next.afterScanned(max(d.settled, core.Xid(m.low.xid.Load()))), m.PeekNext())
	next.closeGaps(c.oldest)
	if invariants.Enabled && next.settled < d.settled {
		panic("epoch: the settled mark falls")
	}
	if !c.install(&next, completed) {
		return
	}
	if invariants.Enabled {
		m.checkGuards(c.lost)
	}
	m.countTrim(d, c.changes)
	for _, r := range c.unused {
		r.Store(nil)
	}
	var old []*segment // whose arrays are given up
	for _, change := range c.changes {
		if s := d.segment(core.Xid(change.index << d.shift)); !s.collapsed() {
			old = append(old, s)
			m.cached(s.first).CompareAndSwap(s, nil)
		}
	}
	m.retire(old)
}

// install publishes next, without so many of the first rules. It reports false if another
// compaction has won, or a snapshot was retained that needs what next drops. A retry is O(1), plus
// the segments that were appended.
func (c *compaction) install(next *directory, completed int) bool {
	m, sweep := c.d.m, next.prunes.sweep
	for d := c.d; d.trims == c.d.trims; d = m.dir.Load() {
		// I14: after d was loaded. A RetainSnapshot that this misses has yet to replace d.
		if m.guards.oldestRetained(forHorizon) < c.lost {
			return false
		}
		next.newest = slices.Clip(next.newest)
		for i, s := d.next(uint64(next.end())>>d.shift, false); s != nil; i, s = d.next(i+1, false) {
			next.add(i, s)
		}
		if next.pending = d.pending; d.last != c.d.last {
			next.gaps, next.last = d.gaps, d.last // the next compaction closes them
		}
		next.prunes, next.prunes.sweep = d.prunes, sweep
		next.prunes.drop(completed)
		if m.dir.CompareAndSwap(d, next) {
			return true
		}
	}
	return false
}

// checkGuards makes sure that no guard could tell the CSNs apart that a compaction has dropped.
func (m *Manager) checkGuards(lost uint64) {
	for _, s := range m.guards.slots() {
		if s.protects(s.number.Load(), forPrune) < lost {
			panic("epoch: collapses what a guard can tell apart")
		}
	}
}
