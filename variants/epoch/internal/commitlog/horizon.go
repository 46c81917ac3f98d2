package commitlog

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/status"
)

// A Horizon h says that every xid below h.Xid has finished, and that each commit among them happened by h.CSN. So a
// snapshot at h.CSN or later sees all these commits.
type Horizon struct {
	Xid core.Xid
	CSN uint64
}

// Advance moves h toward limit. It stops at the first xid that is active, or that committed after the CSN of the oldest
// guard. It does not push, because stopping early is always safe.
func (l *Log) Advance(h Horizon, limit core.Xid, oldest uint64) Horizon {
	if h.Xid >= limit {
		return h
	}
	d := l.Current()
	// I13: no check of Reused is needed. A commit in a reused array is newer than the oldest guard, and stops the scan.
	for range l.Thresholds.ShortScan {
		_, c := d.Recent(h.Xid)
		if c == nil {
			break
		}
		w := status.Word(c.Load())
		if w.Open() || w.State() == status.Committed && w.CSN() > oldest {
			return h
		}
		if w.State() != status.Committed {
			break
		}
		if h = (Horizon{h.Xid + 1, max(h.CSN, w.CSN())}); h.Xid == limit {
			return h
		}
	}
	for _, t := range d.longFrom(h.Xid) {
		if t.xid >= limit {
			break
		}
		if h = d.advance(h, t.xid, oldest); h.Xid < t.xid {
			return h
		}
		switch w := l.resolved(nil, &t.cell); {
		case w.Unfinished() || w.State() == status.Committed && w.CSN() > oldest:
			return h
		case w.State() == status.Committed:
			h.CSN = max(h.CSN, w.CSN())
		}
		h.Xid++
	}
	return d.advance(h, limit, oldest)
}

// advance is Advance for a range without long transactions.
func (d *Directory) advance(h Horizon, limit core.Xid, oldest uint64) Horizon {
	for h.Xid < limit {
		// The CSN that skip returns may be too high: it may be that of an abort, or of an xid above the limit. RetainSnapshot
		// then refuses more snapshots than necessary, but only ones that it would also refuse after a compaction (I14).
		from, to, passed := d.skip(h.Xid, limit, oldest)
		h = d.advanceByWords(Horizon{from, max(h.CSN, passed)}, to, oldest)
		if h.Xid < to {
			break
		}
	}
	return h
}

// advanceByWords is Advance, but reads each word of a frame instead of skipping the frame. It does skip segments with
// only a bitmap: no guard is older than their CSNs, and RetainSnapshot refuses older snapshots (I14).
func (d *Directory) advanceByWords(h Horizon, limit core.Xid, oldest uint64) Horizon {
	pass := func(csn uint64) bool {
		if csn <= oldest {
			h.CSN = max(h.CSN, csn)
		}
		return csn <= oldest
	}
	l, from := d.log, h.Xid
	h.Xid = limit
	d.spans(from, limit, true, func(g *gap) bool {
		if !pass(l.csnOf(g)) {
			h.Xid = max(from, g.start()) // I8: the horizon must not fall, even if it was already inside this gap
			return false
		}
		return true
	}, func(s *Segment, x, end core.Xid) bool {
		if s != nil && int(end-x) == len(s.array) {
			if run, newest := committedRun(s.array); run == len(s.array) && pass(newest) {
				return true
			}
		}
		var run status.SealRun
		for ; s != nil && x < end; x++ {
			c := d.Cell(s, x)
			if c == nil {
				if w := s.summary.word(uint64(x) & d.mask); w.State() == status.Committed && !pass(w.CSN()) {
					break
				}
				continue
			}
			w := status.Word(c.Load())
			if w.Indirect() {
				w = l.resolved(s, c)
			}
			for l.unused(x, w) && !s.Reused() {
				l.words.Seal(c, w, &run)
				w = status.Word(c.Load())
			}
			// I13: the scan must stop if w is from a reused array. If w is Committed, the next check stops it, because its CSN
			// is too new. For any other finished word, Reused must be checked here.
			if w.Unfinished() || w.State() != status.Committed && s.Reused() {
				break
			}
			if w.State() == status.Committed && !pass(w.CSN()) {
				break
			}
		}
		if x < end {
			h.Xid = x
		}
		return x == end
	})
	return h
}

// skip moves x past the frames and gaps that had finished by csn, in time logarithmic in their number. It returns the
// next range below limit that a scan must read word by word, and the largest CSN that it skipped.
func (d *Directory) skip(x, limit core.Xid, csn uint64) (from, to core.Xid, passed uint64) {
	index, passed := d.firstAbove(uint64(x)>>d.shift, csn)
	from, to = max(x, core.Xid(index<<d.shift)), limit
	if from < d.end() {
		to = min(limit, core.Xid((index+1)<<d.shift))
	}
	if !d.Gapless() {
		if g := d.gapAt(from); g != nil && from >= d.end() {
			from = d.runEnd(g) + 1
		}
		for _, g := range [...]*gap{d.gap(d.gapsUpTo(csn)), d.pendingGap} {
			if g != nil {
				from = min(from, max(x, g.start()))
			}
		}
		passed = max(passed, d.lastGapCSN(csn))
	}
	if from == x {
		passed = 0
	}
	return min(from, limit), to, passed
}

// firstAbove finds the first segment, from the given index on, whose lastCSN is above csn. It returns that segment's
// index, or one beyond the directory if there is none, and the largest lastCSN of the segments that it passed.
func (d *Directory) firstAbove(index, csn uint64) (found, passed uint64) {
	if t := &d.older; index < d.base && t.root != nil && t.holds(index) {
		if found, ok := t.firstAbove(t.root, t.height-1, index, csn, &passed); ok {
			return found, passed
		}
	}
	for index = max(index, d.base); index-d.base < uint64(len(d.newest)); index++ {
		last := d.newest[index-d.base].lastCSN()
		if last > csn {
			break
		}
		passed = max(passed, last)
	}
	return index, passed
}

// lastCSN returns the largest CSN in a frame. It returns Never for an array, and otherwise 0.
func (s *Segment) lastCSN() uint64 {
	switch {
	case s == nil || s.bitmapOnly():
		return 0
	case s.compacted():
		return s.summary.max
	}
	return clock.Never
}
