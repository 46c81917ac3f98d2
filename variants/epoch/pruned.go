package epoch

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A prunedMark says which xids a prune need not read again. A pinned abort holds the
// settled mark back, but not this one.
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

// tallyPrune counts the aborts that r, the rule of the decided and still pending prune, has
// forgotten. It also returns r, narrowed to these, and the next mark. Caller has the turn.
func (m *Manager) tallyPrune(r rule) (n int, narrowed rule, mark prunedMark) {
	mark = m.dir.Load().prunes.pruned
	limit := min(r.below, m.PeekNext()) // after the CSN: it is above all that had aborted by then
	from, below, open := limit, core.None, limit
	count := func(first core.Xid, set, csn uint64) {
		x := first + core.Xid(bits.TrailingZeros64(set))
		if csn == r.csn {
			n, from, below = n+bits.OnesCount64(set), min(from, x), first+core.Xid(bits.Len64(set))
		}
		for ; csn == never && set != 0; set &= set - 1 {
			if x = first + core.Xid(bits.TrailingZeros64(set)); r.pinned.count(x) == 0 {
				open = min(open, x) // it has aborted after the prune
			}
		}
	}
	for _, span := range [...][2]core.Xid{{mark.from, mark.to}, {mark.below, limit}} {
		unfinished := m.eachAbort(max(span[0], r.from), min(span[1], limit), r.at, count)
		open = min(open, unfinished)
	}
	mark.advance(open)
	if n > 0 {
		raiseTo(&m.forgot, r.csn)
	}
	r.from, r.below = from, below
	return n, r, mark
}

// forgotSince reports whether a prune has forgotten an abort after the CSN at. A Release leaves
// open whether its prune covers any, so this reads the log, once for each rule. Caller has the
// turn.
func (m *Manager) forgotSince(at uint64) bool {
	u, prunes := m.upkeep.Write(), &m.dir.Load().prunes
	if rules := prunes.rules[prunes.upTo(u.examined):]; len(rules) > 0 && rules[len(rules)-1].csn > at {
		s, last := sweepOf(rules), rules[len(rules)-1]
		m.eachAbort(s.next, s.end, last.at, func(_ core.Xid, _, csn uint64) {
			if csn != never {
				raiseTo(&m.forgot, csn)
			}
		})
		u.examined = last.csn
	}
	return m.forgot.Load() > at // after the walk: a sweep raises it before it removes an abort
}

// raiseTo makes a at least n.
func raiseTo(a *atomic.Uint64, n uint64) {
	for old := a.Load(); old < n && !a.CompareAndSwap(old, n); old = a.Load() {
	}
}
