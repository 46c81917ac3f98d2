package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A prunedMark says which xids a prune need not read again. A pinned abort holds the
// settled mark back, but not this one. It belongs to the holder of the turn.
type prunedMark struct {
	below    core.Xid // all xids below it have finished, and their aborts are forgotten or pinned
	from, to core.Xid // except in this range, where pins have been dropped since
}

// first returns the first xid that a prune has to read.
func (p *prunedMark) first() core.Xid {
	if p.from < p.to {
		return p.from
	}
	return p.below
}

// unpin takes note that x may have lost its last pin.
func (p *prunedMark) unpin(x core.Xid) {
	switch {
	case x >= p.below:
	case p.from >= p.to:
		p.from, p.to = x, x+1
	default:
		p.from, p.to = min(p.from, x), max(p.to, x+1)
	}
}

// advance takes note of a prune that has left only pinned aborts below x.
func (p *prunedMark) advance(x core.Xid) { p.below, p.from = max(p.below, x), max(p.from, x) }

// tallyPrune counts the aborts that p, which is decided and still pending, has forgotten. It
// also returns its rule, narrowed to these. Caller has the turn.
func (m *Manager) tallyPrune(p *prune) (n int, rules []rule) {
	rules = p.decided()
	r, mark := rules[0], &m.upkeep.Write().pruned
	limit := min(r.below, m.PeekNext()) // after the CSN: it is above all that had aborted by then
	from, below, open := limit, core.None, limit
	for _, span := range [...][2]core.Xid{{mark.from, mark.to}, {mark.below, limit}} {
		unfinished := m.eachAbort(max(span[0], r.from), min(span[1], limit), r.at, func(d *directory, x core.Xid, w word) {
			if w.number() > r.at {
				open = min(open, x)
			} else if r.pinned.count(x) == 0 && d.prunes.listed(x, w.number()) == never {
				n, from, below = n+1, min(from, x), x+1
			}
		})
		open = min(open, unfinished)
	}
	mark.advance(open)
	if n > 0 {
		raiseTo(&m.forgot, r.csn)
	}
	rules[0].from, rules[0].below = from, below
	return n, rules
}

// forgotSince reports whether a prune has forgotten an abort after the CSN at. A Release leaves
// open whether its prune covers any, so this reads the log, once for each rule. Caller has the
// turn.
func (m *Manager) forgotSince(at uint64) bool {
	u, prunes := m.upkeep.Write(), &m.dir.Load().prunes
	if rules := prunes.rules[prunes.upTo(u.examined):]; len(rules) > 0 && rules[len(rules)-1].csn > at {
		s, last := sweepOf(rules), rules[len(rules)-1]
		m.eachAbort(s.next, s.end, last.at, func(d *directory, x core.Xid, w word) {
			if csn := d.prunes.listed(x, w.number()); csn != never {
				raiseTo(&m.forgot, csn)
			}
		})
		u.examined = last.csn
	}
	return m.forgot.Load() > at // after the walk: a sweep raises it before it removes an abort
}

// eachAbort visits the aborts in [from, to), each with the directory that it was found in. No
// other xid there can still abort at or below the CSN at. It returns the first xid that has not
// finished, or the largest xid.
func (m *Manager) eachAbort(from, to core.Xid, at uint64, visit func(*directory, core.Xid, word)) core.Xid {
	open := core.Xid(never)
	for from < to {
		d, start := m.dir.Load(), from
		from = to
		d.spans(start, to, false, nil, func(s *segment, x, end core.Xid) bool {
			switch {
			case s == nil:
				open = min(open, x)
			case s.collapsed():
				first := x - core.Xid(s.place(x, d.shift))
				for place := range s.outcome.aborted.between(uint64(x-first), uint64(end-first)) {
					visit(d, first+core.Xid(place), s.outcome.word(place))
				}
			default:
				stop, unfinished := d.abortedWords(s, x, end, at, func(x core.Xid, _ *atomic.Uint64, w word) { visit(d, x, w) })
				if open = min(open, unfinished); stop < end {
					from = stop // the current directory has the rest of s
					return false
				}
			}
			return true
		})
	}
	return open
}

// abortedWords is eachAbort for [x, end) in the array of s. It also returns where it has
// stopped: before end if the array was reused.
func (d *directory) abortedWords(s *segment, x, end core.Xid, at uint64, visit func(core.Xid, *atomic.Uint64, word)) (stop, open core.Xid) {
	open = never
	for x < end {
		c := &s.words[d.offset(x)]
		w := word(c.Load())
		switch {
		case s.retired.Load():
			return x, open
		case w.tag() == aborted:
			visit(x, c, w)
		case w.unfinished():
			// I1: it may have obtained a CSN already, unless no Begin has taken it yet.
			if !d.m.idle(x, w) && !d.m.raise(c, w, at) {
				continue
			}
			open = min(open, x)
		}
		x++
	}
	return end, open
}

// raiseTo makes a at least n.
func raiseTo(a *atomic.Uint64, n uint64) {
	for old := a.Load(); old < n && !a.CompareAndSwap(old, n); old = a.Load() {
	}
}
