package epoch

import (
	"cmp"

	"xidlab/core"
)

// A pinSet counts references to xids. It is a treap (Seidel and Aragon, 1996) whose priorities are
// hashes, so paths have expected length O(log n). The nil set is empty.
//
// A prune keeps the pins of its instant in O(1): it takes the root, and starts a new generation. A
// change copies the nodes of earlier generations on its path, and so leaves those sets as they are.
type pinSet struct {
	xid         core.Xid
	references  int
	generation  uint64
	left, right *pinSet
}

// writable returns p, or a copy if it belongs to an earlier generation.
func (p *pinSet) writable(generation uint64) *pinSet {
	if p.generation == generation {
		return p
	}
	return &pinSet{p.xid, p.references, generation, p.left, p.right}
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

// with returns the set in which x has so many references. Only an insertion rotates, and the root
// of its result is writable.
func (p *pinSet) with(x core.Xid, references int, generation uint64) *pinSet {
	switch {
	case p == nil && references == 0:
		return nil
	case p == nil:
		return &pinSet{xid: x, references: references, generation: generation}
	case p.xid == x && references == 0:
		return p.left.join(p.right, generation)
	}
	switch p = p.writable(generation); {
	case x < p.xid:
		if p.left = p.left.with(x, references, generation); p.left.outranks(p) {
			top := p.left
			p.left, top.right = top.right, p
			return top
		}
	case x > p.xid:
		if p.right = p.right.with(x, references, generation); p.right.outranks(p) {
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
func (p *pinSet) join(larger *pinSet, generation uint64) *pinSet {
	if p == nil || larger == nil {
		return cmp.Or(p, larger)
	}
	if p.outranks(larger) {
		p = p.writable(generation)
		p.right = p.right.join(larger, generation)
		return p
	}
	larger = larger.writable(generation)
	larger.left = p.join(larger.left, generation)
	return larger
}

// outranks reports whether p, which may be nil, belongs above q.
func (p *pinSet) outranks(q *pinSet) bool { return p != nil && priority(p.xid) > priority(q.xid) }

func priority(x core.Xid) uint64 {
	const odd = 0x9e3779b97f4a7c15
	h := uint64(x) * odd
	return (h ^ h>>32) * odd
}
