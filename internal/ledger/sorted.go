package ledger

import (
	"iter"
	"slices"
	"unsafe"

	"xidlab/core"
	"xidlab/internal/invariants"
)

// Oversized reports whether a buffer should be traded for one that fits.
func Oversized(length, capacity int) bool {
	return capacity > SmallBuffer && length < capacity/shrinkRatio
}

// A value is what a sortedMap stores; struct{} makes it a set.
type value interface{ struct{} | uint64 }

// A sortedMap maps Xids to values, in a sequence of sorted chunks. The zero value is empty.
//
// An insertion first splits a chunk of more than maxMove entries, so an update moves O(maxMove)
// entries whatever came before it. Small neighbours merge, so there are O(n/maxMove) chunks.
// Their list changes once in about maxMove updates, in O(1) amortised if entries arrive at the
// top and leave at either end.
//
// Only [Ascending.Push] lets the top chunk grow further, so that a snapshot copies the active
// set with one memmove. Splitting that chunk costs about as much as one such copy.
type sortedMap[V value] struct {
	below  int        // entries in lower; next to the keys of top, which are read with it
	top    chunk[V]   // keys above every limit; may be empty
	lower  []chunk[V] // ascending, none empty
	limits []core.Xid // lower[i] has the keys in (limits[i-1], limits[i]]
	popped int        // chunks sliced off the front of lower, whose array may still have their slots
}

// A chunk is a deque: its entries are those from head on.
type chunk[V value] struct {
	head int
	keys []core.Xid
	vals []V // nil in a set
}

func (c *chunk[V]) live() []core.Xid { return c.keys[c.head:] }
func (c *chunk[V]) len() int         { return len(c.keys) - c.head }
func (c *chunk[V]) hasValues() bool  { return unsafe.Sizeof(c.vals[0]) != 0 }

// extend appends entries i to j-1 of from.
func (c *chunk[V]) extend(from chunk[V], i, j int) {
	c.keys = append(c.keys, from.live()[i:j]...)
	if c.hasValues() {
		c.vals = append(c.vals, from.vals[from.head:][i:j]...)
	}
}

func (c *chunk[V]) insert(i int, x core.Xid, v V) {
	if len(c.keys) == cap(c.keys) && c.head > len(c.keys)/2 {
		old := *c // each entry moved to the front is paid for by one that left
		*c = chunk[V]{keys: c.keys[:0], vals: c.vals[:0]}
		c.extend(old, 0, old.len())
	}
	c.keys = slices.Insert(c.keys, c.head+i, x)
	if c.hasValues() {
		c.vals = slices.Insert(c.vals, c.head+i, v)
	}
}

// remove shifts the shorter side.
func (c *chunk[V]) remove(i int) {
	at := c.head + i
	if i < c.len()/2 {
		copy(c.keys[c.head+1:], c.keys[c.head:at])
		if c.hasValues() {
			copy(c.vals[c.head+1:], c.vals[c.head:at])
		}
		c.head++
	} else {
		c.keys = c.keys[:at+copy(c.keys[at:], c.keys[at+1:])]
		if c.hasValues() {
			c.vals = c.vals[:at+copy(c.vals[at:], c.vals[at+1:])]
		}
	}
	if Oversized(c.len(), cap(c.keys)) {
		old := *c
		*c = chunk[V]{}
		c.extend(old, 0, old.len())
	}
}

func (m *sortedMap[V]) len() int { return m.below + m.top.len() }

// chunk returns chunk k; the top one is number len(m.lower).
func (m *sortedMap[V]) chunk(k int) *chunk[V] {
	if k < len(m.lower) {
		return &m.lower[k]
	}
	return &m.top
}

// locate returns the number of the chunk where x belongs.
func (m *sortedMap[V]) locate(x core.Xid) (k int) {
	if m.below > 0 {
		k, _ = Find(m.limits, x)
	}
	return k
}

// get returns the address of x's value, valid until the next update, or nil. It is not for sets.
func (m *sortedMap[V]) get(x core.Xid) *V {
	c := m.chunk(m.locate(x))
	if i, ok := Find(c.live(), x); ok {
		return &c.vals[c.head+i]
	}
	return nil
}

// insert adds x, which is not a key.
func (m *sortedMap[V]) insert(x core.Xid, v V) {
	k := m.locate(x)
	c := m.chunk(k)
	i, found := Find(c.live(), x)
	if invariants.Enabled && found {
		panic("ledger: a key is inserted twice")
	}
	if c.len() > maxMove {
		m.split(k)
		m.insert(x, v)
		return
	}
	c.insert(i, x, v)
	if k < len(m.lower) {
		m.below++
	}
}

// remove reports whether x was a key.
func (m *sortedMap[V]) remove(x core.Xid) bool {
	k := m.locate(x)
	c := m.chunk(k)
	i, ok := Find(c.live(), x)
	if !ok {
		return false
	}
	if min(i, c.len()-1-i) > maxMove {
		m.split(k)
		return m.remove(x)
	}
	c.remove(i)
	if k < len(m.lower) {
		m.below--
		m.merge(k)
	}
	return true
}

// split cuts chunk k into equal pieces of at most maxMove entries.
func (m *sortedMap[V]) split(k int) {
	c := m.chunk(k)
	n := (c.len() + maxMove - 1) / maxMove
	pieces, limits := make([]chunk[V], n), make([]core.Xid, n)
	start := 0
	for i := range pieces {
		end := start + (c.len()-start)/(n-i)
		pieces[i].extend(*c, start, end)
		limits[i] = c.live()[end-1]
		start = end
	}
	if k == len(m.lower) {
		m.below += c.len() - pieces[n-1].len()
	}
	*c = pieces[n-1] // keeps the chunk's limit
	m.lower = slices.Insert(m.lower, k, pieces[:n-1]...)
	m.limits = slices.Insert(m.limits, k, limits[:n-1]...)
}

// merge drops lower[k] if it is empty, or joins it to a neighbour if both are small.
func (m *sortedMap[V]) merge(k int) {
	if n := m.lower[k].len(); n > 0 {
		switch {
		case k > 0 && m.lower[k-1].len()+n <= maxMove/2:
		case k+1 < len(m.lower) && m.lower[k+1].len()+n <= maxMove/2:
			k++
		default:
			return
		}
		m.lower[k-1].extend(m.lower[k], 0, m.lower[k].len())
		m.limits[k-1] = m.limits[k]
	}
	if k == 0 { // a queue does not shift the list
		m.lower[0] = chunk[V]{}
		m.lower, m.limits = m.lower[1:], m.limits[1:]
		m.popped++
	} else {
		m.lower = slices.Delete(m.lower, k, k+1)
		m.limits = slices.Delete(m.limits, k, k+1)
	}
	if len(m.lower) < (m.popped+cap(m.lower))/8 {
		m.popped = 0
		m.lower = append([]chunk[V](nil), m.lower...)
		m.limits = append([]core.Xid(nil), m.limits...)
	}
}

// first returns the smallest key of a map that is not empty.
func (m *sortedMap[V]) first() core.Xid {
	c := m.chunk(0)
	return c.keys[c.head]
}

// last returns the largest key of a map that is not empty.
func (m *sortedMap[V]) last() core.Xid {
	c := &m.top
	if c.len() == 0 {
		c = &m.lower[len(m.lower)-1]
	}
	return c.keys[len(c.keys)-1]
}

// all yields the entries in ascending order. It is not for sets.
func (m *sortedMap[V]) all() iter.Seq2[core.Xid, V] {
	return func(yield func(core.Xid, V) bool) {
		for k := range len(m.lower) + 1 {
			c := m.chunk(k)
			for i, x := range c.live() {
				if !yield(x, c.vals[c.head+i]) {
					return
				}
			}
		}
	}
}
