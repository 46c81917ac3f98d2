package commitlog

import (
	"slices"
	"sort"

	"xidlab/core"
	"xidlab/variants/epoch/internal/prunes"
	"xidlab/variants/epoch/internal/status"
)

// A Directory is one immutable version of the log's structure; only the words in its arrays change.
// It is the [core.View] of the snapshots that were captured while it was current.
//
// An xid without a word in an array is in a gap, beyond the end (I4), a [long] transaction, in a compacted
// segment, or in a segment that was dropped because all of it counts as committed.
//
// The newest segments, which most lookups need, are in a slice. The older ones are in a trie, so
// that a copy stays cheap however many segments guards and aborts keep.
type Directory struct {
	log     *Log
	settled core.Xid // the settled mark: every xid below it counts as committed (I6)
	shift   uint
	stride  uint64
	mask    uint64     // 1<<shift - 1
	base    uint64     // the segment index of newest[0]
	newest  []*Segment // an element is nil if its segment was dropped, or lies inside a gap
	older   trie       // the segments whose index is below base

	gaps       []*gap // ascending; later directories append to the same array
	lastGap    *gap   // the newest completed gap; it is not in the slice above
	pendingGap *gap   // a gap that JumpOver is creating; the allocator may not have jumped yet

	prunes prunes.List

	// Only compaction changes these.
	long        []long // ascending; none of their segments has an array
	longFilter  bitmap // has their xids, modulo its size
	compactions uint64 // how many compactions were installed
	resume      uint64 // the index in the trie at which the next compaction starts
	dropped     uint64 // the largest CSN that a compaction has dropped
	rulesLeft   int    // how many rules the last compaction has left
	sweep       *sweep // the unfinished sweep, or nil
}

// Of reports whether d is a directory of l.
func (d *Directory) Of(l *Log) bool { return d.log == l }

// Settled returns the settled mark (I6).
func (d *Directory) Settled() core.Xid { return d.settled }

// Dropped returns the largest CSN that compaction has dropped (I14).
func (d *Directory) Dropped() uint64 { return d.dropped }

// Prunes returns the prunes of d. The caller must not change them.
func (d *Directory) Prunes() *prunes.List { return &d.prunes }

// RulesPileUp reports whether the rules have more than doubled since the last compaction, by more than a few.
func (d *Directory) RulesPileUp() bool {
	return len(d.prunes.Rules()) > 2*d.rulesLeft+d.log.Thresholds.Rules
}

// Covers reports whether x is below the end of the last segment.
func (d *Directory) Covers(x core.Xid) bool { return x < d.end() }

func (d *Directory) end() core.Xid { return core.Xid((d.base + uint64(len(d.newest))) << d.shift) }

// index returns the index of x's segment, relative to base. The mask changes nothing, but lets the compiler omit its
// check for a shift above 63.
func (d *Directory) index(x core.Xid) uint64 { return uint64(x)>>(d.shift&63) - d.base }

// offset returns the index of x's word in its array.
func (d *Directory) offset(x core.Xid) uint64 { return uint64(x) * d.stride & d.mask }

// Segment returns the segment of x, or nil. It passes olderAt as an argument so that it can be
// inlined; see clock.Clock.
func (d *Directory) Segment(x core.Xid) *Segment { return d.at(d.index(x), (*Directory).olderAt) }

func (d *Directory) at(i uint64, older func(*Directory, uint64) *Segment) *Segment {
	if i < uint64(len(d.newest)) {
		return d.newest[i]
	}
	return older(d, i)
}

func (d *Directory) olderAt(i uint64) *Segment { return d.older.get(d.base + i) }

// Cell returns the cell of x in its segment s. It returns nil if s is nil or compacted.
func (d *Directory) Cell(s *Segment, x core.Xid) *status.Cell {
	if i := d.offset(x); s != nil && i < uint64(len(s.array)) {
		return &s.array[i]
	}
	return nil
}

// Recent returns the segment and the cell of x if the segment is in d.newest and has an array, and otherwise nil. It
// makes no call, so a fast path that uses it keeps its values in registers.
func (d *Directory) Recent(x core.Xid) (*Segment, *status.Cell) {
	if i := d.index(x); i < uint64(len(d.newest)) {
		if s, j := d.newest[i], d.offset(x); s != nil && j < uint64(len(s.array)) {
			return s, &s.array[j]
		}
	}
	return nil, nil
}

// Load returns the segment, the cell and the word of x. The cell is nil if x is neither in an array nor long, or lies in
// a gap that the array does not show yet. Load then makes up an equivalent word: Committed in a gap or a dropped segment,
// the summary's word in a compacted segment, and Reserved beyond the end. If the segment reports Reused afterwards, the
// word may be another xid's. Otherwise it is not Moved.
func (d *Directory) Load(x core.Xid) (*Segment, *status.Cell, status.Word) {
	s := d.Segment(x)
	c := d.Cell(s, x)
	if c != nil {
		if w := status.Word(c.Load()); !w.Unfinished() || d.Gapless() && w.State() != status.Moved {
			return s, c, w
		}
	}
	return d.loadSlow(x, s, c)
}

func (d *Directory) loadSlow(x core.Xid, s *Segment, c *status.Cell) (*Segment, *status.Cell, status.Word) {
	if t := d.longAt(x); t != nil {
		return nil, &t.cell, t.load()
	}
	switch g := d.gapAt(x); {
	case g != nil:
		return nil, nil, status.New(status.Committed, d.log.csnOf(g))
	case c != nil:
		c, w := s.Follow(c)
		return s, c, w
	case s != nil:
		return s, nil, s.summary.word(s.position(x, d.shift))
	case x >= d.end():
		return nil, nil, status.New(status.Reserved, 0) // I4: no Begin has returned x yet
	}
	return nil, nil, status.New(status.Committed, 0) // the segment was dropped
}

// spans divides [from, to) into ranges that each lie in one segment, and calls yield for each until it returns false.
// Beyond the directory's end, yield gets a nil segment. The method skips dropped segments and, if withCSNs is set,
// those that have only a bitmap. It passes gaps to onGap, which may be nil.
func (d *Directory) spans(from, to core.Xid, withCSNs bool, onGap func(*gap) bool, yield func(s *Segment, x, end core.Xid) bool) {
	for x := from; x < to; {
		end := min(to, (x>>d.shift+1)<<d.shift)
		if g := d.gapFrom(x); g != nil {
			if g.holds(d.log, x) {
				if onGap != nil && !onGap(g) {
					return
				}
				x = g.to + 1
				continue
			}
			end = min(end, max(x+1, g.start())) // the start of a gap only grows
		}
		s := d.Segment(x)
		if s == nil && x < d.end() {
			x = d.afterDropped(x, withCSNs)
			continue
		}
		if (!withCSNs || !s.bitmapOnly()) && !yield(s, x, end) {
			return
		}
		x = end
	}
}

// cells calls yield for each xid in [from, to) that is in an array, long, or beyond the directory's end.
func (d *Directory) cells(from, to core.Xid, yield func(core.Xid, *Segment, *status.Cell) bool) {
	for long, more := d.longIn(from, to), true; more; from, long = long[0].xid+1, long[1:] {
		limit := to
		if len(long) > 0 {
			limit = long[0].xid
		}
		d.spans(from, limit, true, nil, func(s *Segment, x, end core.Xid) bool {
			for ; more && x < end && (s == nil || !s.compacted()); x++ {
				more = yield(x, s, d.Cell(s, x))
			}
			return more
		})
		if len(long) == 0 {
			return
		}
		more = more && yield(limit, nil, &long[0].cell)
	}
}

// afterDropped returns the xid at which a scan resumes if the segment of x was dropped: the start of the next segment
// or gap, or the directory's end.
func (d *Directory) afterDropped(x core.Xid, withCSNs bool) core.Xid {
	after, next := uint64(x)>>d.shift+1, d.end()
	if i, s := d.next(after, withCSNs); s != nil {
		next = core.Xid(i << d.shift)
	}
	if g := d.gapFrom(x); g != nil {
		next = min(next, max(core.Xid(after<<d.shift), g.start()))
	}
	return next
}

// next returns the first segment at this index or above, or nil. If withCSNs is set, it skips those with only a bitmap.
func (d *Directory) next(index uint64, withCSNs bool) (uint64, *Segment) {
	if index < d.base {
		if i, s := d.older.next(index, withCSNs); s != nil {
			return i, s
		}
		index = d.base
	}
	for i := index - d.base; i < uint64(len(d.newest)); i++ {
		if s := d.newest[i]; s != nil && (s.hasCSNs() || !withCSNs) {
			return d.base + i, s
		}
	}
	return 0, nil
}

// replace applies the changes, in ascending order, to d, which is not published yet.
func (d *Directory) replace(changes []change) {
	older := sort.Search(len(changes), func(i int) bool { return changes[i].index >= d.base })
	d.older = d.older.with(changes[:older])
	if older == len(changes) {
		return
	}
	d.newest = slices.Clone(d.newest)
	for _, c := range changes[older:] {
		d.newest[c.index-d.base] = c.s
	}
	// Move leading segments to the trie while the first or the second of the slice has no CSNs. That keeps the slice
	// short, and sends all lookups of old xids down one branch, which the processor can predict.
	n := 0
	for n < len(d.newest)-1 && (d.newest[n] == nil || d.newest[n+1] == nil || d.newest[n].bitmapOnly() || d.newest[n+1].bitmapOnly()) {
		n++
	}
	d.age(n)
}

// extended returns a copy of d that has segments up to and including the given index.
func (d *Directory) extended(last uint64, source *segmentSource) *Directory {
	next := *d
	next.newest = slices.Clip(d.newest) // makes append copy the array, which other threads share
	for i := d.base + uint64(len(d.newest)); i <= last; i++ {
		if g := d.gapAt(core.Xid(i << d.shift)); g != nil { // I9: d has every gap below an allocated xid
			i = uint64(d.runEnd(g)) >> d.shift // segments inside a gap are never made
		}
		s := source.segment(&next, core.Xid(i<<d.shift))
		s.first = core.Xid(i << d.shift)
		next.add(i, s)
	}
	return &next
}

// add appends s at an index at or beyond the end of d. The caller has clipped d.newest.
func (d *Directory) add(index uint64, s *Segment) {
	if index > d.base+uint64(len(d.newest)) {
		d.age(len(d.newest))
		d.base = index
	}
	if len(d.newest) == d.log.maxNewest {
		d.age((d.log.maxNewest + 1) / 2)
	}
	d.newest = append(d.newest, s)
}

// age moves the first n of the newest segments to the trie.
func (d *Directory) age(n int) {
	var changes []change
	for i, s := range d.newest[:n] {
		if s != nil {
			changes = append(changes, change{d.base + uint64(i), s})
		}
	}
	d.older = d.older.with(changes)
	d.base, d.newest = d.base+uint64(n), d.newest[n:]
}
