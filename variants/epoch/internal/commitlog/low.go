package commitlog

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/status"
)

// A LowMark is an xid below which every xid is visible to new snapshots, and so needs no lookup. The settled mark says
// the same but moves only once per segment; the low mark follows the allocator closely. Snapshots move it, so a
// workload without readers spends no time on it.
//
//	I16 Every xid below the mark was seen committed before the mark was stored, and a snapshot
//	    loads the mark before the clock. So the snapshot sees all of them, even with a stale mark.
type LowMark struct {
	xid  atomic.Uint64
	due  atomic.Uint64 // a snapshot moves the mark once its xmax reaches this xid, which is at most MaxXid
	step uint64        // xids between two moves
}

// The mark moves at most lowSteps times per segment, and at most once in minLowStep xids.
const lowSteps, minLowStep = 16, 8

func (m *LowMark) Load() core.Xid { return core.Xid(m.xid.Load()) }

// Due returns the xmax from which a snapshot should call AdvanceLow.
func (m *LowMark) Due() core.Xid { return core.Xid(m.due.Load()) }

// AdvanceLow moves the low mark. The caller passes the value that Due returned; if that is outdated, AdvanceLow does
// nothing. It reads at most two segments, and leaves the rest to the next compaction.
func (l *Log) AdvanceLow(due core.Xid) {
	next := l.xids.PeekNext()
	if !l.Low.due.CompareAndSwap(uint64(due), min(uint64(next)+l.Low.step, uint64(core.MaxXid))) {
		return
	}
	d := l.Current() // I9: loaded after the allocator was read, so d has every gap below that xid
	if low := max(l.Low.Load(), d.settled); low < next {
		l.Low.xid.Store(uint64(d.firstUncommitted(low, min(next, low+2<<d.shift))))
	}
}

// IsClean reports whether a prune has nothing to do: every xid below its limit counts as committed, and nothing is left
// to compact. It may miss that. The former stays true, so such a prune need not be deferred.
func (l *Log) IsClean(below core.Xid) bool {
	d, next := l.Current(), l.xids.PeekNext()
	if below > next || uint64(next)>>d.shift > d.base || d.older.root != nil && d.older.root.withCSNs > 0 ||
		len(d.prunes.Rules()) > 0 || !d.Gapless() || len(d.longIn(core.None, below)) > 0 {
		return false
	}
	low := max(l.Low.Load(), d.settled)
	if low < below {
		low = d.firstUncommitted(low, below)
		l.Low.xid.Store(uint64(low))
	}
	return low >= below
}

// catchUp makes the next snapshot move the low mark ahead of schedule, if xids below the caller's xmax were allocated
// since the last move. Otherwise the mark would stay stale while writers pause.
func (m *LowMark) catchUp(xmax core.Xid) {
	if due := m.due.Load(); uint64(xmax) < due && uint64(xmax)+m.step > due {
		m.due.CompareAndSwap(due, uint64(xmax))
	}
}

// upToLow moves x up to the low mark without reading the arrays, but stops at an abort in a summary (I6). The low mark
// can pass such an abort: one compaction summarizes it, another marks it Pruned in the array, and only the first is
// installed. The caller may be that first compaction, so d must already have its summaries.
func (d *Directory) upToLow(x core.Xid) core.Xid {
	low := max(x, d.log.Low.Load())
	d.spans(x, low, false, nil, func(s *Segment, x, end core.Xid) bool {
		if s != nil && s.compacted() {
			if abort := d.nextAbort(s, x, end); abort < end {
				low = abort
				return false
			}
		}
		return true
	})
	return low
}

// firstUncommitted returns the first xid in [from, to) that does not count as committed, or to.
func (d *Directory) firstUncommitted(from, to core.Xid) core.Xid {
	first := d.firstUncommittedLong(from, to)
	d.spans(from, first, false, nil, func(s *Segment, x, end core.Xid) bool {
		switch {
		case s == nil:
		case s.compacted():
			x = d.nextAbort(s, x, end)
		default:
			start := x
			if d.stride == 1 {
				n, _ := committedRun(s.array[d.offset(x):][:end-x])
				x += core.Xid(n)
			}
			for last := status.Word(0); x < end; x++ {
				c := d.Cell(s, x)
				w := status.Word(c.Load())
				if w == last && w != 0 {
					continue // commits with no snapshot between them have equal words
				}
				if w.Indirect() {
					w = d.log.resolved(s, c)
				}
				if !w.CountsAsCommitted() {
					break
				}
				last = w
			}
			if s.Reused() {
				x = start
			}
		}
		if x < end {
			first = x
		}
		return x == end
	})
	return first
}

// firstUncommittedLong is firstUncommitted for the long transactions alone.
func (d *Directory) firstUncommittedLong(from, to core.Xid) core.Xid {
	for _, t := range d.longIn(from, to) {
		if !d.log.resolved(nil, &t.cell).CountsAsCommitted() {
			return t.xid
		}
	}
	return to
}

// committedRun returns how many leading words are Committed, rounded down to whole cache lines, and their largest CSN.
func committedRun(array []status.Cell) (n int, newest uint64) {
	const committed = uint64(status.Committed)
	for last := committed; n+8 <= len(array); n += 8 {
		line := (*[8]status.Cell)(array[n:])
		a, b, c, d := line[0].Load(), line[1].Load(), line[2].Load(), line[3].Load()
		e, f, g, h := line[4].Load(), line[5].Load(), line[6].Load(), line[7].Load()
		if a == last && b == last && c == last && d == last && e == last && f == last && g == last && h == last {
			continue
		}
		if (a|b|c|d|e|f|g|h)&status.StateMask != committed || a&b&c&d&e&f&g&h&status.StateMask != committed {
			break
		}
		last = max(a, b, c, d, e, f, g, h)
		newest = max(newest, status.Word(last).CSN())
	}
	return n, newest
}
