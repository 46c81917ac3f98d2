package ledger

import (
	"slices"

	"xidlab/core"
)

// An Ascending is an ordered set of Xids. An update costs O(log n) amortised, and O(1) near
// either end. The zero value is empty.
type Ascending struct{ set sortedMap[struct{}] }

// Len returns the number of elements. It only reads, as do Has, Min, Max and AppendTo.
func (s *Ascending) Len() int { return s.set.len() }

// Min returns the smallest element of a set that is not empty.
func (s *Ascending) Min() core.Xid { return s.set.first() }

// Max returns the largest element of a set that is not empty.
func (s *Ascending) Max() core.Xid { return s.set.last() }

// AppendTo appends the elements to xs in ascending order.
func (s *Ascending) AppendTo(xs []core.Xid) []core.Xid {
	if s.set.below > 0 { // otherwise append alone is faster: it does not zero its memory
		xs = slices.Grow(xs, s.Len())
		for k := range s.set.lower {
			xs = append(xs, s.set.lower[k].live()...)
		}
	}
	return append(xs, s.set.top.live()...)
}

// Push adds x, which is greater than every Xid that the set ever had.
func (s *Ascending) Push(x core.Xid) {
	c := &s.set.top
	if len(c.keys) == cap(c.keys) && c.head > len(c.keys)/2 { // chunk.insert, small enough to inline
		c.keys = c.keys[:copy(c.keys, c.keys[c.head:])]
		c.head = 0
	}
	c.keys = append(c.keys, x)
}

// Insert adds x, which is not an element.
func (s *Ascending) Insert(x core.Xid) { s.set.insert(x, struct{}{}) }

// Remove takes x out, and reports whether it was there.
func (s *Ascending) Remove(x core.Xid) bool {
	c := &s.set.top
	if n := len(c.keys) - 1; n >= c.head && c.keys[n] == x && !Oversized(n-c.head, cap(c.keys)) {
		c.keys = c.keys[:n]
		return true
	}
	return s.set.remove(x)
}

// Has reports whether x is an element.
func (s *Ascending) Has(x core.Xid) bool {
	keys := s.set.top.live()
	if n := len(keys); n > 0 && x >= keys[n-1] {
		return x == keys[n-1]
	}
	if s.set.below > 0 {
		keys = s.set.chunk(s.set.locate(x)).live()
	}
	_, ok := Find(keys, x)
	return ok
}

// Find returns where x is in a, or would have to be inserted, and whether it is
// there. Elements are distinct and ascending, so x lies no further from either
// end than its distance from that end's value: the search for one of the newest
// k of any number of elements takes O(log k).
func Find(a []core.Xid, x core.Xid) (int, bool) {
	if len(a) == 0 || x < a[0] {
		return 0, false
	}
	if x > a[len(a)-1] {
		return len(a), false
	}
	lo, hi := 0, len(a) // a[lo-1] < x <= a[hi-1]
	if d := x - a[0]; d < core.Xid(hi) {
		hi = int(d) + 1
	}
	if d := a[len(a)-1] - x; d < core.Xid(len(a)) {
		lo = len(a) - 1 - int(d)
	}
	// No branch depends on the data. Xids are below 2^63, so the difference has a sign.
	for n := hi - lo; n > 1; {
		half := n >> 1
		lo += half & int(int64(a[lo+half-1]-x)>>63)
		n -= half
	}
	return lo, a[lo] == x
}
