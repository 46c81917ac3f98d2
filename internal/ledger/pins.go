package ledger

import "xidlab/core"

// Pins counts references to Xids, ordered by Xid. The zero value is empty.
type Pins struct {
	distinct int // counts.len(), so that Count inlines
	counts   sortedMap[uint64]
}

// Add pins x, as [core.Pinner] says of Pin, in O(log n) amortised.
func (p *Pins) Add(x core.Xid) error {
	switch {
	case x > core.MaxXid:
		return &core.XidError{Op: "pin", Xid: x, Status: core.Unallocated, Err: core.ErrXidRange}
	case x == core.None:
		return nil
	}
	if n := p.counts.get(x); n != nil {
		*n++
		return nil
	}
	p.counts.insert(x, 1)
	p.distinct++
	return nil
}

// Remove takes one reference to x away, if there is one.
func (p *Pins) Remove(x core.Xid) {
	n := p.counts.get(x)
	if n == nil {
		return
	}
	if *n--; *n == 0 {
		p.counts.remove(x)
		p.distinct--
	}
}

// Count returns how many references to x there are. It only reads.
func (p *Pins) Count(x core.Xid) int {
	if p.distinct == 0 { // mostly, and then without a call
		return 0
	}
	return p.count(x)
}

//go:noinline
func (p *Pins) count(x core.Xid) int {
	if n := p.counts.get(x); n != nil {
		return int(*n)
	}
	return 0
}

// Oldest returns the smallest pinned Xid, if there is one. It only reads.
func (p *Pins) Oldest() (core.Xid, bool) {
	if p.distinct == 0 {
		return core.None, false
	}
	return p.counts.first(), true
}
