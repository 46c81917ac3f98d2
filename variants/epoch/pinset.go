package epoch

import (
	"cmp"

	"xidlab/core"
)

// A pinSet is an immutable count of references to xids, so that a prune can keep the pins of
// its instant in O(1). It is a treap (Seidel and Aragon, 1996) whose priorities are hashes:
// a change copies one path of expected length O(log n). The nil set is empty.
type pinSet struct {
	xid         core.Xid
	references  int
	left, right *pinSet
}

// count returns the references to x.
func (p *pinSet) count(x core.Xid) int {
	for p != nil {
		switch {
		case x < p.xid:
			p = p.left
		case x > p.xid:
			p = p.right
		default:
			return p.references
		}
	}
	return 0
}

// first returns the smallest xid from this one on, or noPin.
func (p *pinSet) first(from core.Xid) uint64 {
	x := noPin
	for p != nil {
		if p.xid < from {
			p = p.right
		} else {
			x, p = uint64(p.xid), p.left
		}
	}
	return x
}

// with returns the set in which x has so many references. The root of a result other than a
// removal is a new node, so the rotations change no older set.
func (p *pinSet) with(x core.Xid, references int) *pinSet {
	switch {
	case p == nil && references == 0:
		return nil
	case p == nil:
		return &pinSet{xid: x, references: references}
	case p.xid == x && references == 0:
		return p.left.join(p.right)
	}
	n := *p
	switch {
	case x < p.xid:
		if n.left = p.left.with(x, references); n.left.outranks(p) {
			top := n.left
			n.left, top.right = top.right, &n
			return top
		}
	case x > p.xid:
		if n.right = p.right.with(x, references); n.right.outranks(p) {
			top := n.right
			n.right, top.left = top.left, &n
			return top
		}
	default:
		n.references = references
	}
	return &n
}

// join returns the union with a set of larger xids.
func (p *pinSet) join(larger *pinSet) *pinSet {
	if p == nil || larger == nil {
		return cmp.Or(p, larger)
	}
	if p.outranks(larger) {
		return &pinSet{p.xid, p.references, p.left, p.right.join(larger)}
	}
	return &pinSet{larger.xid, larger.references, p.join(larger.left), larger.right}
}

// outranks reports whether p, which may be nil, belongs above q.
func (p *pinSet) outranks(q *pinSet) bool { return p != nil && priority(p.xid) > priority(q.xid) }

func priority(x core.Xid) uint64 {
	const odd = 0x9e3779b97f4a7c15
	h := uint64(x) * odd
	return (h ^ h>>32) * odd
}
