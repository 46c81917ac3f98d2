package commitlog

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/guards"
)

// A compaction is one attempt to install a directory that needs less memory. It computes its changes from one directory
// and publishes them by one CAS. It takes no lock, because a holder that stalled would let the log grow.
//
//	I14 Compaction drops a CSN only if every guard has reached it. RetainSnapshot refuses a
//	    snapshot below a dropped CSN. Otherwise it replaces the directory, so that a compaction
//	    that has missed the new guard checks again.
//	I18 A compaction fails if another was installed after it loaded its directory. Until it is
//	    installed, it changes no answer and blocks no thread.
//
// Of two concurrent compactions only one is installed, and only that one reuses arrays. The loser may read an array
// that was reused meanwhile, but it publishes nothing, and checks Reused before each write (I13). Other changes to the
// directory leave existing segments alone, so install can merge them into the compaction's result.
type compaction struct {
	d        *Directory
	oldest   uint64 // no guard is older than this CSN
	swept    uint64 // the CSN of the last rule that the sweep applies, or 0
	dropped  uint64 // the largest CSN that the changes drop
	budget   int    // the work that the current part may still do; see sizes.For
	oldGuard bool   // a guard still needs a frame from an earlier compaction
	changes  []change
	adopted  []long      // the long transactions of the segments that it compacts
	unused   []*frameRef // dropped frames, which are freed once the changes are installed
	scratch  []uint64    // a buffer for the bits of a frame
}

// The costs of a compaction's steps, in units of the time to scan one word.
const (
	rewriteCost   = 12  // copy a word
	visitCost     = 64  // visit a segment
	unchangedCost = 512 // visit an older segment in vain; high, because one guard may keep thousands of them
)

// Compact shrinks the log as far as the guards allow, with bounded work.
func (l *Log) Compact(g *guards.Table) {
	// Read the guards before the directory. A Release publishes its deferred prunes before it frees its slot, so the
	// directory then has the rule of every prune that a released guard has run.
	c := compaction{oldest: g.Oldest()}
	c.d = l.Current()
	l.PeekNext() // I25: scanArray must not seal the xids of a step
	d, next := c.d, *c.d
	var completed int
	next.sweep, completed = c.sweep()
	next.resume = c.visitAll()
	slices.SortFunc(c.changes, change.compare)
	c.changes = d.merge(slices.CompactFunc(c.changes, func(a, b change) bool { return a.index == b.index }))
	c.dropped = max(c.dropped, d.lastGapCSN(c.oldest))

	next.compactions++
	c.listLong(&next)
	next.dropped = max(d.dropped, c.dropped)
	next.replace(c.changes)
	next.settled = next.firstUncommitted(next.afterScanned(next.upToLow(d.settled)), l.xids.PeekNext())
	next.closeGaps(c.oldest)
	if invariants.Enabled && next.settled < d.settled {
		panic("epoch: the settled mark fell")
	}
	if !c.install(&next, completed, g) {
		return
	}
	if invariants.Enabled {
		g.CheckReached(c.dropped)
	}
	for _, r := range c.unused {
		r.Store(nil)
	}
	var freed []*Segment
	for _, change := range c.changes {
		old := d.Segment(core.Xid(change.index << d.shift))
		if change.s != nil && change.s.hasCSNs() {
			l.tally.Add(counter.SegmentsFramed, 1)
		} else if old.hasCSNs() {
			l.tally.Add(counter.SegmentsCompacted, 1)
		}
		if !old.compacted() {
			freed = append(freed, old)
			l.cacheEntry(old.first).CompareAndSwap(old, nil)
		}
	}
	l.reuse(freed)
}

// install publishes the compacted directory, without the rules that the sweep has fully applied. It fails if another
// compaction has won, or if a newly retained snapshot needs a CSN that this compaction drops. A retry costs O(1) plus
// the segments that were added meanwhile.
func (c *compaction) install(next *Directory, completed int, g *guards.Table) bool {
	l := c.d.log
	for d := c.d; d.compactions == c.d.compactions; d = l.Current() {
		// I14: if this check misses a concurrent RetainSnapshot, that call replaces d, and the CAS below fails.
		if g.OldestRetained() < c.dropped {
			return false
		}
		next.newest = slices.Clip(next.newest)
		for i, s := d.next(uint64(next.end())>>d.shift, false); s != nil; i, s = d.next(i+1, false) {
			next.add(i, s)
		}
		if next.pendingGap = d.pendingGap; d.lastGap != c.d.lastGap {
			next.gaps, next.lastGap = d.gaps, d.lastGap // replay has added gaps meanwhile, so keep the current list unchanged
		}
		next.prunes = d.prunes
		next.prunes.Drop(completed)
		next.rulesLeft = len(next.prunes.Rules())
		if l.dir.CompareAndSwap(d, next) {
			return true
		}
	}
	return false
}

// visitAll visits the older segments round robin, and then the newest, within the budget. It returns
// the index at which the next compaction resumes.
func (c *compaction) visitAll() (resume uint64) {
	d := c.d
	c.budget, resume = d.log.Thresholds.Budget*d.relistEvery(), d.resume
	for wrapped := false; c.budget > 0; {
		i, s := d.older.next(resume, true)
		if s == nil || wrapped && i >= d.resume {
			if wrapped {
				break
			}
			resume, wrapped = 0, true
			continue
		}
		before := len(c.changes)
		if c.visit(s, core.Xid(i<<d.shift)); len(c.changes) == before {
			c.budget -= unchangedCost
		}
		resume = i + 1
	}
	c.budget = d.log.Thresholds.Budget * d.relistEvery()
	for i, s := range d.newest {
		if s != nil && s.hasCSNs() && c.budget > 0 {
			c.visit(s, core.Xid((d.base+uint64(i))<<d.shift))
		}
	}
	return resume
}

// visit compacts s, whose first xid is given, as far as the guards allow.
func (c *compaction) visit(s *Segment, first core.Xid) {
	switch {
	case !s.compacted():
		c.compactArray(s)
	case s.summary.max <= c.oldest:
		c.reduce(s, first)
	default:
		c.oldGuard = true
	}
}

// replace records that the segment with the given first xid becomes this summary, or is dropped if the summary is
// empty.
func (c *compaction) replace(first core.Xid, sum summary) {
	var s *Segment
	if sum.frame != nil || sum.aborted != nil {
		s = newCompacted(sum)
	}
	c.changes = append(c.changes, change{uint64(first) >> c.d.shift, s})
}
