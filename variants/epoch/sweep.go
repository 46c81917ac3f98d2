package epoch

import (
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
			c.budget -= int(end - x)
			d.abortedWords(in, x, end, last.at, c.forgetWord) // if it is reused, c fails anyway
		}
		return left == nil
	})
	if left != nil {
		return left, 0
	}
	return nil, s.rules
}

// forgetWord applies the sweep to x, whose word w, loaded from cell, is aborted.
func (c *compaction) forgetWord(x core.Xid, cell *atomic.Uint64, w word) {
	c.budget -= rewrite
	if csn := c.d.prunes.listed(x, w.number()); csn <= c.swept {
		raiseTo(&c.d.m.forgot, csn) // before the abort is gone: see forgotSince
		cell.CompareAndSwap(uint64(w), uint64(newWord(forgotten, csn)))
	}
}

// reduce applies the sweep to the compacted segment s from first on, and drops its frame if no
// guard and no rule needs the CSNs in it.
func (c *compaction) reduce(s *segment, first core.Xid) {
	c.budget -= look
	o := c.d.apart(s, first)
	var covered, changed bool
	if o.aborted != nil && c.d.prunes.reaches(first) {
		covered, changed = c.forgetAborts(&o, first)
	}
	if o.frame != nil && o.max <= c.oldest && !covered {
		o.frame, c.lost, changed = nil, max(c.lost, o.max), true
	}
	if changed {
		c.replace(first, o)
	}
}

// forgetAborts applies the sweep to o, the outcome of the segment from first on. It reports whether
// a later rule covers an abort, and whether it has removed any.
func (c *compaction) forgetAborts(o *outcome, first core.Xid) (covered, changed bool) {
	d, places := c.d, c.d.mask+1
	forget := func(csn uint64) bool {
		if csn > c.swept {
			covered = covered || csn != never
			return false
		}
		raiseTo(&d.m.forgot, csn)
		o.min, o.max, c.lost, changed = min(o.min, csn), max(o.max, csn), max(c.lost, csn), true
		return true
	}
	var left bitmap
	if csn, ok := d.prunes.whole(first, first+core.Xid(places), o.lastAbort); !ok {
		for place := range o.aborted.between(0, places) {
			if c.budget -= rewrite; forget(d.forgottenAt(first+core.Xid(place), o.word(place), 0)) {
				continue
			}
			if left == nil {
				left = newBitmap(int(places))
			}
			left.add(place)
		}
	} else if !forget(csn) {
		left = o.aborted
	}
	o.aborted = left
	return covered, changed
}
