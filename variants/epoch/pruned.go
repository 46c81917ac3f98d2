package epoch

import "xidlab/core"

// A prunedMark says which xids a prune need not read again. A pinned abort holds the
// settled mark back, but not this one. It belongs to the holder of the turn.
type prunedMark struct {
	below    core.Xid // all xids below it have finished, and their aborts are forgotten or pinned
	from, to core.Xid // except in this range, where pins have been dropped since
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
