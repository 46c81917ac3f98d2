package prunes

import (
	"cmp"

	"xidlab/core"
)

// NoPin is above every xid.
const NoPin = core.Xid(1<<64 - 1)

// PinCount returns the number of pins on x.
func (l *List) PinCount(x core.Xid) int { return l.pins.count(x) }

// OldestPin returns the smallest pinned xid, or NoPin.
func (l *List) OldestPin() core.Xid { return l.oldestPin }

// AddPins changes the number of pins on x, in O(log n). The result must not be negative.
func (l *List) AddPins(x core.Xid, change int) {
	l.pinChanges++
	l.pins = l.pins.with(x, l.pins.count(x)+change, l.pinChanges)
	l.oldestPin = l.pins.first(core.None)
	if change < 0 {
		l.Mark.unpin(x)
	}
}

// CopyPins copies the pins and the Mark from another list, in O(1).
func (l *List) CopyPins(from *List) {
	l.pins, l.oldestPin, l.pinChanges, l.Mark = from.pins, from.oldestPin, from.pinChanges, from.Mark
}

// A pinSet counts references to xids. It is a treap (Seidel and Aragon, 1996) whose priorities are
// hashes, so paths have expected length O(log n). The nil set is empty.
//
// A set is immutable: a change copies the nodes on its path. So a rule can keep the pins as
// they were at its prune, in O(1).
type pinSet struct {
	xid         core.Xid
	references  int
	since       uint64 // the change that pinned xid; it has had a pin ever since
	left, right *pinSet
}

// find returns the node of x, or nil.
func (p *pinSet) find(x core.Xid) *pinSet {
	for p != nil && p.xid != x {
		if x < p.xid {
			p = p.left
		} else {
			p = p.right
		}
	}
	return p
}

// count returns the references to x.
func (p *pinSet) count(x core.Xid) int {
	if p = p.find(x); p == nil {
		return 0
	}
	return p.references
}

// pinnedSince reports whether x is in p, and in every earlier set from the given change on.
func (p *pinSet) pinnedSince(x core.Xid, change uint64) bool {
	p = p.find(x)
	return p != nil && p.since <= change
}

// first returns the smallest pinned xid that is at least from, or NoPin.
func (p *pinSet) first(from core.Xid) core.Xid {
	x := NoPin
	for p != nil {
		if p.xid < from {
			p = p.right
		} else {
			x, p = p.xid, p.left
		}
	}
	return x
}

// with returns a set in which x has this number of references. A rotation may modify the child node in place, because
// only an insertion rotates, and then the child is new.
func (p *pinSet) with(x core.Xid, references int, change uint64) *pinSet {
	switch {
	case p == nil && references == 0:
		return nil
	case p == nil:
		return &pinSet{xid: x, references: references, since: change}
	case p.xid == x && references == 0:
		return p.left.join(p.right)
	}
	switch p = new(*p); {
	case x < p.xid:
		if p.left = p.left.with(x, references, change); p.left.outranks(p) {
			top := p.left
			p.left, top.right = top.right, p
			return top
		}
	case x > p.xid:
		if p.right = p.right.with(x, references, change); p.right.outranks(p) {
			top := p.right
			p.right, top.left = top.left, p
			return top
		}
	default:
		p.references = references
	}
	return p
}

// join returns the union with a set of larger xids.
func (p *pinSet) join(larger *pinSet) *pinSet {
	if p == nil || larger == nil {
		return cmp.Or(p, larger)
	}
	if p.outranks(larger) {
		p = new(*p)
		p.right = p.right.join(larger)
		return p
	}
	larger = new(*larger)
	larger.left = p.join(larger.left)
	return larger
}

// outranks reports whether p, which may be nil, belongs above q.
func (p *pinSet) outranks(q *pinSet) bool { return p != nil && priority(p.xid) > priority(q.xid) }

func priority(x core.Xid) uint64 {
	const odd = 0x9e3779b97f4a7c15
	h := uint64(x) * odd
	return (h ^ h>>32) * odd
}
