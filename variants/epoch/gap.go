package epoch

import (
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A gap is a range of xids that was observed as committed at one instant: the
// compare-and-swap that moved the allocator over it. However long, it is one
// entry of the directory, with one number.
//
// ObserveCommitted installs it first, as pending, and then tries to move the
// allocator from the bound that it has announced in from; if a Begin was
// faster, it announces the new bound and tries again (I9).
type gap struct {
	from   atomic.Uint64 // grows until the allocator has jumped, then fixed; above to if it could not
	to     core.Xid      // inclusive
	parity uint64        // of next before the jump
	number atomic.Uint64 // 0 until somebody needs it, after the jump
	run    uint64        // equal in gaps that touch, and ascending; set by addGap
}

// parity is the bit of next that every jump turns over. The bound alone does
// not tell whether the allocator has jumped over a gap or begins have walked
// past it, before the observer could jump.
const parity = 1 << 63

// jumped reports whether the allocator has jumped over g. Jumps take turns: the
// next one begins when g has its number, or says in from that it failed. So the
// parity that was read is g's doing, unless one of these is seen after it.
func (g *gap) jumped(m *Manager) bool {
	if g.number.Load() != 0 {
		return true
	}
	if m.next.Load()&parity == g.parity {
		return g.number.Load() != 0
	}
	return core.Xid(g.from.Load()) <= g.to
}

// holds reports whether x lies in g and the allocator has jumped over g. From
// is read after the jump, when it is fixed.
func (g *gap) holds(m *Manager, x core.Xid) bool {
	return x <= g.to && g.jumped(m) && x >= core.Xid(g.from.Load())
}

// numberOf returns the number of g, over which the allocator has jumped,
// drawing it if nobody has: after the jump, so above every snapshot that does
// not include g, and before any snapshot that does has returned (I9).
func (m *Manager) numberOf(g *gap) uint64 {
	if g.number.Load() == 0 {
		g.number.CompareAndSwap(0, m.clock.draw())
	}
	return g.number.Load()
}

// ObserveCommitted is O(1), but for copying the directory.
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.turn.Lock()
	defer m.turn.Unlock()
	if x > core.MaxXid {
		return &core.XidError{Op: "observe committed", Xid: x, Status: core.Unallocated, Err: core.ErrXidRange}
	}
	if x >= m.PeekNext() && m.jumpOver(x) {
		return nil
	}
	if s := m.Status(x); s != core.Committed {
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrNotCommitted}
	}
	return nil
}

// jumpOver moves the allocator from its bound to x+1, which may lie inside a block
// (see newBlock); false if begins have moved it beyond x meanwhile. Caller has the turn.
func (m *Manager) jumpOver(x core.Xid) bool {
	g := m.announceGap(x)
	for {
		next := m.next.Load()
		from := next &^ parity
		if core.Xid(from) > x {
			g.from.Store(uint64(x) + 1)
			m.update(func(d *directory) { d.pending = nil })
			return false
		}
		g.from.Store(from)
		if m.next.CompareAndSwap(next, (uint64(x)+1)|next&parity^parity) {
			m.tally.Add(jumped, (uint64(x)|m.blockMask)-((from-1)|m.blockMask))
			m.numberOf(g)
			m.update(func(d *directory) { d.pending = nil; d.addGap(g) })
			// Where nothing begins, nobody else trims.
			u, gaps := m.upkeep.Write(), m.dir.Load().gapCount()
			if u.gapsLeft = min(u.gapsLeft, gaps); gaps > u.gapsLeft+gapsPerTrim {
				m.trim()
				u.gapsLeft = m.dir.Load().gapCount()
			}
			return true
		}
	}
}

const gapsPerTrim = 16

// announceGap installs the pending gap up to x. Caller has the turn.
func (m *Manager) announceGap(x core.Xid) *gap {
	next := m.next.Load()
	g := &gap{to: x, parity: next & parity}
	g.from.Store(next &^ parity)
	m.update(func(d *directory) { d.pending = g })
	return g
}

// addGap adds the one that the allocator has just jumped over. If it touches the
// last one and has the same number the two become one, so that a log replayed
// record by record leaves one gap, not one each. Otherwise the last one is appended
// to the array that d shares with its predecessors, of which none has it: so a
// gap costs the same, however many there are. Caller has the turn.
func (d *directory) addGap(g *gap) {
	if a := d.last; a != nil {
		g.run = a.run
		if uint64(a.to)+1 != g.from.Load() {
			g.run++
		}
		if a.run == g.run && a.number.Load() == g.number.Load() {
			g = join(a, g)
		} else {
			d.gaps = append(d.gaps, a)
		}
	}
	d.last = g
}

// gap returns the i-th gap that is not pending, or nil.
func (d *directory) gap(i int) *gap {
	switch {
	case i == len(d.gaps):
		return d.last
	case i < 0 || i > len(d.gaps):
		return nil
	}
	return d.gaps[i]
}

// searchGaps is sort.Search over the gaps that are not pending. Their xids, numbers
// and runs ascend.
func (d *directory) searchGaps(f func(*gap) bool) int {
	if d.last == nil {
		return 0
	}
	return sort.Search(len(d.gaps)+1, func(i int) bool { return f(d.gap(i)) })
}

// gapsReached returns how many gaps have a number of at most n.
func (d *directory) gapsReached(n uint64) int {
	return d.searchGaps(func(g *gap) bool { return g.number.Load() > n })
}

// gapsUpTo returns the largest number of a gap that is at most n, or 0.
func (d *directory) gapsUpTo(n uint64) uint64 {
	if g := d.gap(d.gapsReached(n) - 1); g != nil {
		return g.number.Load()
	}
	return 0
}

// runEnd returns the last xid of g and of the gaps that follow it without a break.
func (d *directory) runEnd(g *gap) core.Xid {
	if g == d.pending {
		return g.to
	}
	return d.gap(d.searchGaps(func(h *gap) bool { return h.run > g.run }) - 1).to
}

// closeGaps drops the gaps that lie inside d's segments and whose numbers every
// guard has reached, as n has. The words that such a gap has, in the segments that
// it shares with others, are filled in first: reserved, they would read as in
// progress. Of those beyond the segments neighbours become one, at the later number:
// nobody can tell it from the earlier one, as whoever takes a snapshot with this
// directory has reached both (I6). But the first words of the earlier one may lie in a
// segment that older snapshots have too: these get its own number before.
func (d *directory) closeGaps(n uint64) {
	if reached := d.gapsReached(n); 2*reached <= len(d.gaps) {
		return // too few to pay for copying the list
	}
	var kept []*gap
	for _, g := range append(slices.Clip(d.gaps), d.last) {
		switch k := len(kept) - 1; {
		case g.number.Load() > n:
			kept = append(kept, g)
		case g.to < d.end():
			d.fillIn(g)
		case k >= 0 && kept[k].run == g.run:
			d.fillIn(kept[k])
			kept[k] = join(kept[k], g)
		default:
			kept = append(kept, g)
		}
	}
	d.gaps, d.last = nil, nil
	if k := len(kept) - 1; k >= 0 {
		d.gaps, d.last = kept[:k:k], kept[k]
	}
}

// fillIn calls fillGaps for the segments that g reaches into.
func (d *directory) fillIn(g *gap) {
	from := core.Xid(g.from.Load())
	for i, s := d.next(uint64(from)>>d.shift, true); s != nil && i <= uint64(g.to)>>d.shift; i, s = d.next(i+1, true) {
		if !s.collapsed() {
			d.fillGaps(s, core.Xid(i<<d.shift))
		}
	}
}

// fillGaps writes the gaps' numbers to their words in s, which begins at first, once
// for each word. That changes no answer, and lets s go into a frame while a guard
// needs the gaps.
func (d *directory) fillGaps(s *segment, first core.Xid) {
	end := first + 1<<d.shift
	for x := max(first, core.Xid(s.scan.filled.Load())); x < end; s.scan.filled.Store(uint64(x)) {
		g := d.gapFrom(x)
		if g == nil || g == d.pending && !g.jumped(d.m) {
			return // a later jump starts at the bound, above all that look seals
		}
		filled := newWord(committed, d.m.numberOf(g))
		for x = max(x, core.Xid(g.from.Load())); x <= g.to && x < end; x++ {
			c := s.cell(x, d.stride)
			for w := word(c.Load()); w.unfinished() && !s.reused(); w = word(c.Load()) { // I13
				c.CompareAndSwap(uint64(w), uint64(filled))
			}
		}
	}
}

// join returns the gap of a and b, which follows it, at the later number.
func join(a, b *gap) *gap {
	both := &gap{to: b.to, run: b.run}
	both.from.Store(a.from.Load())
	both.number.Store(max(a.number.Load(), b.number.Load()))
	return both
}
