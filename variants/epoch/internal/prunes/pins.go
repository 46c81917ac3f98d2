package prunes

import (
	"cmp"
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/sizes"
)

// NoPin is above every xid.
const NoPin = core.Xid(1<<64 - 1)

// Pins is one immutable version of the pins, so readers need no lock.
//
// A change of the set copies a path of its tree. Most pins end before many others begin, so the latest ones wait in a
// small array instead, and enter the set only when that is full.
type Pins struct {
	fresh   [sizes.FreshPins]freshPin
	set     *pinSet
	oldest  core.Xid
	changes uint64 // how often the pins have changed
	Mark    Mark
}

// A freshPin is one pin, and the change that has added it. The zero value is no pin.
type freshPin struct {
	xid   core.Xid
	since uint64
}

// freshIndex returns the index of a fresh pin on x, or -1.
func (p *Pins) freshIndex(x core.Xid) int {
	return slices.IndexFunc(p.fresh[:], func(f freshPin) bool { return f.xid == x })
}

// Pins returns the current pins.
//
// All copies of l share the pointer to them, so that a change needs no new directory. But a Release that starts a
// deferred prune relies on the pins that it has read, so they stay unchanged in a list with deferrals (I19).
func (l *List) Pins() *Pins { return l.pins.Load() }

// SharePins replaces the pins in l and in all its copies. It fails if a prune is deferred.
func (l *List) SharePins(p *Pins) bool {
	if l.Waiting() > 0 {
		return false
	}
	l.pins.Store(p)
	return true
}

// SetPins replaces the pins in l alone.
func (l *List) SetPins(p *Pins) {
	l.pins = new(atomic.Pointer[Pins])
	l.pins.Store(p)
}

// Count returns the number of pins on x.
func (p *Pins) Count(x core.Xid) int {
	n := p.set.count(x)
	for _, f := range &p.fresh {
		if f.xid == x && x != core.None {
			n++
		}
	}
	return n
}

// Oldest returns the smallest pinned xid, or NoPin.
func (p *Pins) Oldest() core.Xid { return p.oldest }

// With returns the pins with one more on x, which is not None, in O(log n).
func (p *Pins) With(x core.Xid) *Pins {
	next := *p
	i := p.freshIndex(core.None)
	if next.changes++; i < 0 {
		next.flush()
		i = 0
	}
	next.fresh[i], next.oldest = freshPin{x, next.changes}, min(p.oldest, x)
	return &next
}

// Without returns the pins with one less on x, which is pinned, in O(log n).
func (p *Pins) Without(x core.Xid) *Pins {
	next := *p
	next.changes++
	next.Mark.unpin(x)
	if i := p.freshIndex(x); i >= 0 {
		next.fresh[i] = freshPin{}
	} else {
		next.set = p.set.with(x, p.set.count(x)-1, 0)
	}
	if x == p.oldest {
		next.oldest = next.set.first(core.None)
		for _, f := range &next.fresh {
			if f.xid != core.None {
				next.oldest = min(next.oldest, f.xid)
			}
		}
	}
	return &next
}

// flush moves the fresh pins into the set. p is not published.
func (p *Pins) flush() {
	for _, f := range &p.fresh {
		if f.xid != core.None {
			p.set = p.set.with(f.xid, p.set.count(f.xid)+1, f.since)
		}
	}
	clear(p.fresh[:])
}

// A pinSet counts references to xids. It is a treap (Seidel and Aragon, 1996) whose priorities are
// hashes, so paths have expected length O(log n). The nil set is empty.
//
// A set is immutable: a change copies the nodes on its path. So a rule can keep the pins as
// they were at its prune, in O(1).
type pinSet struct {
	xid         core.Xid
	references  int
	since       uint64 // xid has had a pin ever since this change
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
