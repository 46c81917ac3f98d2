package epoch

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A sweep rewrites the log as the first rules of a directory say, so that these can be dropped.
// It changes no answer. Every compaction continues it for a bounded time, and its position is
// part of the directory, so it depends on no one thread.
//
// It applies a rule only once every guard has reached the rule's CSN. In an array, an aborted
// word becomes forgotten, with that CSN. In a compacted segment, the abort's bit is cleared. What
// has not finished is pushed, so no abort that a rule covers appears behind the sweep (I1).
type sweep struct {
	rules     int      // how many it applies
	next, end core.Xid // what is left
}

// sweepOf returns the sweep of these rules, of which there is at least one.
func sweepOf(rules []rule) sweep {
	s := sweep{rules: len(rules), next: rules[0].from}
	for _, r := range rules {
		s.next, s.end = min(s.next, r.from), max(s.end, r.below)
	}
	return s
}

// sweep starts or continues the sweep. It returns what is left of it, or else how many rules it
// has completed.
func (c *compaction) sweep() (left *sweep, completed int) {
	d, prunes := c.d, &c.d.prunes
	if prunes.pending != nil {
		// Its fence may be older than c.oldest, and would then divide aborts whose CSNs are dropped.
		d.m.verdict(prunes.pending, d.m.clock.capture())
	}
	var s sweep
	if prunes.sweep != nil {
		s = *prunes.sweep
	} else if n := prunes.upTo(c.oldest); n > 0 {
		s = sweepOf(prunes.rules[:n])
	} else {
		return nil, 0
	}
	last := prunes.rules[s.rules-1]
	c.swept, c.budget = last.csn, d.effort()
	d.spans(max(s.next, d.settled), s.end, false, nil, func(in *segment, x, end core.Xid) bool {
		switch {
		case c.budget <= 0:
			left = &sweep{s.rules, x, s.end}
		case in == nil:
		case in.collapsed():
			c.reduce(in, x&^core.Xid(d.mask))
		default:
			c.forgetWords(in, x, end, last.at)
		}
		return left == nil
	})
	if left != nil {
		return left, 0
	}
	return nil, s.rules
}

// applies reports whether the sweep applies the prune with this CSN, which may be never, to aborts
// that the caller has found.
func (c *compaction) applies(csn uint64) bool {
	if c.budget -= look / 2; csn <= c.swept {
		raiseTo(&c.d.m.forgot, csn) // before the aborts are gone: see forgotSince
	}
	return csn <= c.swept
}

// forgetWords applies the sweep to [x, end) in the array of s, and pushes the unfinished to at.
func (c *compaction) forgetWords(s *segment, x, end core.Xid, at uint64) {
	c.budget -= 4 * int(end-x)
	s.scan.sweeps.Add(1) // before the header is read: see retire
	defer s.scan.sweeps.Add(-1)
	c.d.aborts(s, x, end, at, func(first core.Xid, set, csn uint64) { // if s is reused, c fails anyway
		if !c.applies(csn) {
			return
		}
		// Only sweeps change these words, all to this value. Until it is visible, readers have the rule.
		for array, w := s.words, newWord(forgotten, csn); set != 0; set &= set - 1 {
			atomic.StorePlain(&array[c.d.offset(first+core.Xid(bits.TrailingZeros64(set)))], uint64(w))
		}
	})
}

// reduce applies the sweep to the compacted segment s from first on, and drops its frame if no
// guard and no rule needs the CSNs in it.
func (c *compaction) reduce(s *segment, first core.Xid) {
	d, o := c.d, *s.outcome
	c.budget -= look
	covered, changed := false, false
	if o.aborted != nil && d.prunes.reaches(first) {
		o.aborted = nil // s may stand for several segments, and o is for one
		d.aborts(s, first, first+1<<d.shift, 0, func(x core.Xid, set, csn uint64) {
			if c.applies(csn) {
				o.min, o.max, c.lost, changed = min(o.min, csn), max(o.max, csn), max(c.lost, csn), true
				return
			}
			if covered = covered || csn != never; o.aborted == nil {
				o.aborted = newBitmap(1 << d.shift)
			}
			bitmap{set}.addTo(o.aborted, uint64(x-first))
		})
	}
	switch {
	case o.frame != nil && o.max <= c.oldest && !covered:
		if !changed { // otherwise older directories have a rule that needs the CSNs
			c.unused = append(c.unused, o.frame)
		}
		o.frame, c.lost = nil, max(c.lost, o.max)
	case !changed:
		return
	case o.frame != nil:
		o.frame = refTo(o.frame.load()) // the old outcome keeps it for those directories
	}
	c.replace(first, o)
}
