package commitlog

import (
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/status"
)

// A gap is a range of xids that replay commits at once, by making the allocator jump over it. However
// long it is, it takes one entry in the directory and one CSN.
//
//	I9  A gap is in the directory before the allocator jumps. It obtains its CSN after the jump,
//	    and before any snapshot with an xmax above the gap is returned.
//
// Begins may allocate past the gap before the jump, so the next xid does not show whether the jump has happened. The
// allocator's parity bit, which each jump flips, does.
type gap struct {
	from   atomic.Uint64      // the first xid; it grows until the jump, and moves past the last xid if the jump fails
	to     core.Xid           // the last xid
	before allocator.Position // the allocator's position before the jump, for its parity bit
	csn    atomic.Uint64      // 0 until the first thread that needs the gap's CSN obtains it
	run    uint64             // adjacent gaps form a run and share this number; later runs have larger ones
}

func (g *gap) start() core.Xid { return core.Xid(g.from.Load()) }

// jumped reports whether the allocator has jumped over g. The parity bit shows that, unless a later jump has flipped it
// again. A later jump begins only after g has a CSN or is marked as failed, so the method checks for both after it has
// read the bit.
func (g *gap) jumped(l *Log) bool {
	if g.csn.Load() != 0 {
		return true
	}
	if !l.xids.Load().JumpedSince(g.before) {
		return g.csn.Load() != 0
	}
	return g.start() <= g.to
}

// holds reports whether the allocator has jumped over x as part of g. It reads the start of g last, because the start
// is final only after the jump.
func (g *gap) holds(l *Log, x core.Xid) bool { return x <= g.to && g.jumped(l) && x >= g.start() }

// csnOf returns the CSN of g after the jump, and obtains it if no thread has yet (I9).
func (l *Log) csnOf(g *gap) uint64 {
	if g.csn.Load() == 0 {
		g.csn.CompareAndSwap(0, l.clock.Obtain())
	}
	return g.csn.Load()
}

// JumpOver commits all unallocated xids up to and including the given one. It fails if a concurrent Begin allocates
// that xid first. The caller holds the maintenance mutex.
func (l *Log) JumpOver(last core.Xid) bool {
	g := &gap{to: last, before: l.xids.Load()}
	g.from.Store(uint64(g.before.Xid()))
	l.update(func(d *Directory) { d.pendingGap = g })
	for {
		p := l.xids.Load()
		if p.Xid() > last {
			g.from.Store(uint64(last) + 1)
			l.update(func(d *Directory) { d.pendingGap = nil })
			return false
		}
		g.from.Store(uint64(p.Xid()))
		if l.xids.Jump(p, last) {
			l.csnOf(g)
			l.update(func(d *Directory) { d.pendingGap = nil; d.addGap(g) })
			return true
		}
	}
}

func (d *Directory) Gapless() bool { return d.lastGap == nil && d.pendingGap == nil }

// HasCompletedGap reports whether d has a gap that is not pending.
func (d *Directory) HasCompletedGap() bool { return d.lastGap != nil }

// GapPending reports whether a JumpOver was under way when d was installed.
func (d *Directory) GapPending() bool { return d.pendingGap != nil }

// SeesPendingGap returns false if the pending gap lies below xmax but may be invisible at csn, so that the snapshot
// must be captured again (I9). It then makes sure that the gap has a CSN, so the next capture sees the gap.
func (d *Directory) SeesPendingGap(xmax core.Xid, csn uint64) bool {
	g := d.pendingGap
	if g == nil || xmax <= g.to || !g.jumped(d.log) || g.csn.Load() != 0 && d.log.csnOf(g) <= csn {
		return true
	}
	d.log.csnOf(g)
	return false
}

func (d *Directory) Gaps() uint64 {
	n := uint64(len(d.gaps))
	for _, g := range [...]*gap{d.lastGap, d.pendingGap} {
		if g != nil {
			n++
		}
	}
	return n
}

// addGap appends g in O(1). It joins g to an adjacent gap with the same CSN, so that replay record by
// record leaves one gap. The caller holds the maintenance mutex.
func (d *Directory) addGap(g *gap) {
	if last := d.lastGap; last != nil {
		if g.run = last.run; last.to+1 != g.start() {
			g.run++
		}
		if last.run == g.run && last.csn.Load() == g.csn.Load() {
			g = join(last, g)
		} else {
			d.gaps = append(d.gaps, last) // appending in place is safe: the slices of earlier directories are shorter
		}
	}
	d.lastGap = g
}

// join returns one gap for a and its successor b, with the later CSN.
func join(a, b *gap) *gap {
	both := &gap{to: b.to, run: b.run}
	both.from.Store(a.from.Load())
	both.csn.Store(max(a.csn.Load(), b.csn.Load()))
	return both
}

// gapAt returns the gap that holds x, or nil.
func (d *Directory) gapAt(x core.Xid) *gap {
	if g := d.gapFrom(x); g != nil && g.holds(d.log, x) {
		return g
	}
	return nil
}

// gapFrom returns the first gap that ends at or after x, or nil.
func (d *Directory) gapFrom(x core.Xid) *gap {
	i := sort.Search(len(d.gaps), func(i int) bool { return d.gaps[i].to >= x })
	switch {
	case i < len(d.gaps):
		return d.gaps[i]
	case d.lastGap != nil && d.lastGap.to >= x:
		return d.lastGap
	case d.pendingGap != nil && d.pendingGap.to >= x:
		return d.pendingGap
	}
	return nil
}

// gap returns the i-th completed gap, or nil.
func (d *Directory) gap(i int) *gap {
	switch {
	case i == len(d.gaps):
		return d.lastGap
	case i < 0 || i > len(d.gaps):
		return nil
	}
	return d.gaps[i]
}

// searchGaps is sort.Search over the completed gaps, whose xids, CSNs and runs ascend.
func (d *Directory) searchGaps(f func(*gap) bool) int {
	if d.lastGap == nil {
		return 0
	}
	return sort.Search(len(d.gaps)+1, func(i int) bool { return f(d.gap(i)) })
}

// gapsUpTo returns how many gaps have a CSN of at most csn.
func (d *Directory) gapsUpTo(csn uint64) int {
	return d.searchGaps(func(g *gap) bool { return g.csn.Load() > csn })
}

// lastGapCSN returns the largest gap CSN that is at most csn, or 0.
func (d *Directory) lastGapCSN(csn uint64) uint64 {
	if g := d.gap(d.gapsUpTo(csn) - 1); g != nil {
		return g.csn.Load()
	}
	return 0
}

// runEnd returns the last xid of the run of adjacent gaps that includes g.
func (d *Directory) runEnd(g *gap) core.Xid {
	if g == d.pendingGap {
		return g.to
	}
	return d.gap(d.searchGaps(func(h *gap) bool { return h.run > g.run }) - 1).to
}

// closeGaps removes or joins the gaps that every guard sees. Its argument is at most the CSN of the oldest guard.
//
// A gap below the directory's end is removed, once its CSN is written to those of its xids that have words in arrays.
// Adjacent gaps beyond the end are joined, since every snapshot with this directory sees both. Before a join, the
// earlier gap's CSN is written to its words too, because older snapshots share the array.
func (d *Directory) closeGaps(oldest uint64) {
	if 2*d.gapsUpTo(oldest) <= len(d.gaps) {
		return // wait until half of the gaps can go, to amortize the copy of the list
	}
	var kept []*gap
	for _, g := range append(slices.Clip(d.gaps), d.lastGap) {
		switch k := len(kept) - 1; {
		case g.csn.Load() > oldest:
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
	d.gaps, d.lastGap = nil, nil
	if k := len(kept) - 1; k >= 0 {
		d.gaps, d.lastGap = kept[:k:k], kept[k]
	}
}

// fillIn calls fillGaps for the arrays that g overlaps.
func (d *Directory) fillIn(g *gap) {
	for i, s := d.next(uint64(g.start())>>d.shift, true); s != nil && i <= uint64(g.to)>>d.shift; i, s = d.next(i+1, true) {
		if !s.compacted() {
			d.fillGaps(s)
		}
	}
}

// fillGaps marks the words of s that lie in gaps as committed at their gap's CSN. That changes no
// answer, and lets s be compacted while a guard still needs the gaps.
func (d *Directory) fillGaps(s *Segment) {
	end := s.first + 1<<d.shift
	for x := max(s.first, core.Xid(s.scan.filled.Load())); x < end; s.scan.filled.Store(uint64(x)) {
		g := d.gapFrom(x)
		if g == nil || g == d.pendingGap && !g.jumped(d.log) {
			// No gap is left to fill. A future gap cannot overlap xids that compaction seals, because those are already
			// allocated.
			return
		}
		filled := status.New(status.Committed, d.log.csnOf(g))
		for x = max(x, g.start()); x <= g.to && x < end; x++ {
			c := d.Cell(s, x)
			for w := status.Word(c.Load()); w.Unfinished() && !s.Reused(); w = status.Word(c.Load()) { // I13: never write to a reused array
				c.CompareAndSwap(uint64(w), uint64(filled))
			}
		}
	}
}
