package mvcc

import "unsafe"

// A usage tells the vacuum whether the store holds too much memory.
//
// A hot row gains hundreds of versions between two vacuums, and should keep its array. A row that gained as many
// beside a long reader should not. The two chains look alike, so the vacuum compares totals: it trims all stripes
// if their spare memory exceeds their demand by limits.surplus. The writes that made the arrays grow pay for that.
type usage struct {
	spare   int64 // bytes of capacity beyond slack times the length
	parked  int64 // bytes that the parked chains need at their next write
	written int64 // bytes of the versions since the last vacuum
}

// A container may have slack times as much capacity as it uses.
const slack = 4

func beyondSlack(capacity, length int) int64 { return max(0, int64(capacity)-slack*int64(length)) }

// A pace predicts the writes between two vacuums as the second largest of the recent passes. One burst does not count.
//
// At first only the last two passes are recent, so an idle vacuum frees the arrays. But a program may call Vacuum
// several times after each batch. It then causes one trim after another, and the window grows to span its batches.
//
// A pass is quiet if it finds no writes, or too few to need the spare memory. After maxQuiet such passes in a row, the
// pace starts anew: it predicts no writes, so that pass frees the arrays, and its window is narrow again. Nothing else
// narrows the window, because a program with uneven pauses would have to widen it again and again.
type pace struct {
	passes, trimmed int      // how many there were since the start, and at the last trim
	window          int      // recent begins anew after so many passes, and becomes earlier
	quiet           int      // passes in a row, up to maxQuiet
	earlier, recent [2]int64 // the two largest figures
}

const (
	maxQuiet  = 512
	maxWindow = 2 * maxQuiet // spans two batches at the longest pause, so that bursts much further apart do not count
)

func (p *pace) next(written int64) int64 {
	if p.passes++; p.passes%max(p.window, 1) == 0 {
		p.earlier, p.recent = p.recent, [2]int64{}
	}
	p.recent = [2]int64{max(p.recent[0], written), max(p.recent[1], min(p.recent[0], written))}
	return max(p.recent[1], p.earlier[1], min(p.recent[0], p.earlier[0]))
}

// measure follows each sweep of the stripe.
func (d *striped[V]) measure(u *usage) {
	perVersion, perEntry := int64(unsafe.Sizeof(version[V]{})), int64(unsafe.Sizeof(waiter[entry[V]]{}))
	entries := beyondSlack(cap(d.dirty), len(d.dirty)) + beyondSlack(cap(d.horizon.waiters), len(d.horizon.waiters))
	if w := d.byCSN; w != nil {
		entries += beyondSlack(cap(w.ahead.waiters)+cap(w.readers), len(w.ahead.waiters)+len(w.readers))
	}
	u.spare += perVersion*d.arrays.spare() + perEntry*entries
	u.parked += perVersion * 2 * inlineVersions * int64(len(d.horizon.waiters))
	u.written += perVersion * int64(d.written-d.counted)
	d.counted = d.written
}

// arrays lists the chains of a stripe that have outgrown their inline versions. Some may have left the index.
type arrays[V any] struct {
	capacity int32 // of all their arrays, in versions
	used     int32 // the versions of those that are still too long for inline
	chains   []*chain[V]
}

// spare returns the capacity, in versions, beyond what the arrays may have.
func (a *arrays[V]) spare() int64 { return beyondSlack(int(a.capacity), int(a.used)) }

// account follows an edit of a chain with an array. The chain had the given length and capacity before.
func (a *arrays[V]) account(c *chain[V], length, capacity int) {
	if capacity == inlineVersions {
		a.chains, capacity = append(a.chains, c), 0
		clear(c.inline[:]) // the old copies would keep their values alive
	}
	a.capacity += int32(cap(c.versions) - capacity)
	if length > inlineVersions {
		a.used -= int32(length)
	}
	if len(c.versions) > inlineVersions {
		a.used += int32(len(c.versions))
	}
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
		left = arrays[V]{left.capacity + int32(cap(c.versions)), left.used + int32(len(c.versions)), append(left.chains, c)}
	}
	*a = left
}

func trimmed[E any](s []E) []E {
	if cap(s) <= 2*len(s) {
		return s
	}
	return append([]E(nil), s...)
}

// trimIsDue follows each pass. With Options.Intervals, each write beside a long reader takes a row from two versions to
// three, and the next vacuum takes it back. Such rows keep their arrays, up to a limit.
func (s *Store[V]) trimIsDue(u *usage) bool {
	s.growth.Lock()
	defer s.growth.Unlock()
	allowed := s.limits.surplus
	if s.order != nil && s.order.lister != nil {
		allowed += min(u.parked, slack*s.limits.surplus)
	}
	if u.written > 0 && u.spare <= allowed+slack*u.written {
		s.pace.quiet = 0
	} else if s.pace.quiet++; s.pace.quiet >= maxQuiet {
		s.pace = pace{quiet: maxQuiet}
	}
	if u.spare <= allowed+slack*s.pace.next(u.written) {
		return false
	}
	if s.pace.trimmed != 0 {
		s.pace.window = max(s.pace.window, min(2*(s.pace.passes-s.pace.trimmed), maxWindow))
	}
	s.pace.trimmed = s.pace.passes
	return true
}

// trim frees the spare memory of every stripe.
func (t *table[V]) trim() {
	for i := range t.stripes {
		st := &t.stripes[i]
		st.latch.Lock()
		d := st.data.Write()
		d.dirty, d.horizon.waiters = trimmed(d.dirty), trimmed(d.horizon.waiters)
		if w := d.byCSN; w != nil {
			w.ahead.waiters, w.readers = trimmed(w.ahead.waiters), trimmed(w.readers)
		}
		if d.arrays.spare() > 0 {
			d.arrays.trim()
		}
		st.latch.Unlock()
	}
}
