package mvcc

import (
	"maps"
	"unsafe"
)

// A usage tells the vacuum whether a stripe holds too much memory.
//
// A hot row gains hundreds of versions between two vacuums, and should keep its array. A row that gained as many
// beside a long reader should not. The two chains look alike, so the vacuum compares totals: it trims all stripes
// if their spare memory exceeds their demand by limits.surplus. A trim leaves no spare memory. So the writes that
// made the arrays grow pay for it.
type usage struct {
	spare    int64 // bytes of capacity beyond slack times the length
	demand   int64 // bytes that the writes until the next vacuum are likely to need
	parked   int64 // bytes that the parked chains need at their next write
	measured bool
}

// A container may have slack times as much capacity as it uses.
const slack = 4

func beyondSlack(capacity, length int) int64 { return max(0, int64(capacity)-slack*int64(length)) }

// A pace counts the writes of a stripe between vacuums.
type pace struct{ written, interval Version }

// next returns the writes of the smaller of the last two intervals, so that a single burst does not count.
func (p *pace) next(written Version) int64 {
	previous := p.interval
	p.written, p.interval = written, written-p.written
	return int64(min(previous, p.interval))
}

// measure follows each sweep of the stripe. A vacuum may sweep it several times.
func (d *striped[V]) measure(u *usage) {
	perVersion, perEntry := int64(unsafe.Sizeof(version[V]{})), int64(unsafe.Sizeof(entry[V]{}))
	entries := beyondSlack(cap(d.dirty), len(d.dirty)) + beyondSlack(cap(d.parked), len(d.parked)) +
		beyondSlack(int(d.chains.peak), len(d.chains.sparse)) // a slot of the map is about as large as an entry
	u.spare = perVersion*beyondSlack(d.arrays.capacity, d.arrays.used) + perEntry*entries
	u.parked = perVersion * shortChain * int64(len(d.parked))
	if !u.measured {
		u.demand, u.measured = slack*perVersion*d.pace.next(d.written), true
	}
}

// arrays lists the chains of a stripe that have outgrown their inline versions. Some may have left the index.
type arrays[V any] struct {
	capacity int // of all their arrays, in versions
	used     int // the versions of those that are still too long for inline
	chains   []*chain[V]
}

// resized must follow every change in the length of a chain, unless both lengths fit inline.
func (a *arrays[V]) resized(from, to int) {
	if from > inlineVersions {
		a.used -= from
	}
	if to > inlineVersions {
		a.used += to
	}
}

// add appends a version that does not fit inline.
func (a *arrays[V]) add(c *chain[V], v version[V]) {
	before := cap(c.versions)
	if before == inlineVersions && c.position != 0 { // beside a long reader, the row seldom needs a fourth version
		c.versions = append(make([]version[V], 0, shortChain), c.versions...)
	}
	if c.versions = append(c.versions, v); before == inlineVersions {
		a.chains, before = append(a.chains, c), 0
		clear(c.inline[:]) // the old copies would keep their values alive
	}
	a.capacity += cap(c.versions) - before
	a.resized(len(c.versions)-1, len(c.versions))
}

// trim leaves each array at least half full.
func (a *arrays[V]) trim() {
	var left arrays[V]
	for _, c := range a.chains {
		if len(c.versions) <= inlineVersions {
			c.versions = append(c.inline[:0], c.versions...)
			continue
		}
		c.versions = trimmed(c.versions)
		left = arrays[V]{left.capacity + cap(c.versions), left.used + len(c.versions), append(left.chains, c)}
	}
	*a = left
}

func trimmed[E any](s []E) []E {
	if cap(s) <= 2*len(s) {
		return s
	}
	return append([]E(nil), s...)
}

// allowance returns the spare bytes that the store may keep after the vacuum p. With a listing, each write beside a
// long reader takes a row from two versions to three, and the next vacuum takes it back. Such rows keep their arrays,
// up to a limit.
func (s *Store[V]) allowance(p *pass) int64 {
	if s.listing == nil {
		return s.limits.surplus
	}
	return s.limits.surplus + min(p.parked, slack*s.limits.surplus)
}

// trim frees the spare memory of every stripe.
func (s *Store[V]) trim() {
	for _, sc := range s.scopes.Load().all {
		sc.rows.trim()
		sc.claims.trim()
	}
}

func (t *table[V]) trim() {
	for i := range t.stripes {
		st := &t.stripes[i]
		st.latch.Lock()
		d := st.data.Write()
		d.dirty, d.parked = trimmed(d.dirty), trimmed(d.parked)
		if beyondSlack(d.arrays.capacity, d.arrays.used) > 0 {
			d.arrays.trim()
		}
		if x := &d.chains; beyondSlack(int(x.peak), len(x.sparse)) > 0 {
			x.sparse, x.peak = maps.Collect(maps.All(x.sparse)), 0 // maps.Clone would keep the capacity
		}
		st.latch.Unlock()
	}
}
