package commitlog

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/status"
)

// A census is the result of InProgress or Invisible for one snapshot. The log keeps the latest one of each, so that the
// next call reads only the words of its xids, and those of newer xids. An xid that a snapshot finds finished, or visible,
// stays so for every later snapshot. A census is only a hint, so threads may publish theirs in any order.
type census struct {
	xmax core.Xid
	csn  uint64
	xids core.XidSet
	size int // of the result, even if that was too large to keep
}

// InProgress returns the xids in [low, xmax) that had not finished at csn.
func (d *Directory) InProgress(low, xmax core.Xid, csn uint64) (core.XidSet, error) {
	return d.list(&d.log.inProgress, low, xmax, csn, false)
}

// Invisible returns the xids below xmax that the snapshot at csn does not see.
func (d *Directory) Invisible(xmax core.Xid, csn uint64) (core.XidSet, error) {
	return d.list(&d.log.invisible, d.settled, xmax, csn, true)
}

// A lister does the work of InProgress, or with aborts that of Invisible.
type lister struct {
	d      *Directory
	csn    uint64
	aborts bool
	last   census // of a snapshot that is not newer, less the xids that the lister has passed
	long   []long // those that the lister has not passed
	run    status.SealRun
	set    core.XidSet
	err    error
}

func (d *Directory) list(latest *atomic.Pointer[census], low, xmax core.Xid, csn uint64, aborts bool) (core.XidSet, error) {
	l, last := lister{d: d, csn: csn, aborts: aborts}, latest.Load()
	if last != nil && last.csn <= csn {
		if l.last = *last; last.csn == csn && last.xmax == xmax {
			return slices.Clone(last.xids), nil
		}
	}
	if xids := d.log.xids; xmax > xids.Waste()+xids.BlockSize()/8 && xmax == xids.PeekNext() {
		xids.NoteWaste() // frequent calls would list the rest of each block again and again
	}
	l.long, l.set = d.longIn(low, xmax), slices.Grow(l.set, l.last.size+l.last.size/8)
	d.spans(low, xmax, !aborts, nil, l.addSpan)
	if l.addLong(xmax); l.err != nil {
		return nil, l.err
	}
	switch size := len(l.set); {
	case last != nil && last.csn > csn:
	case size > 1<<d.shift: // reading the arrays again costs little beside such a result
		latest.Store(&census{size: size})
	default:
		latest.Store(&census{xmax, csn, slices.Clone(l.set), size})
	}
	return l.set, nil
}

func (l *lister) addSpan(s *Segment, x, end core.Xid) bool {
	d := l.d
	if s == nil || !s.compacted() {
		l.addLong(x)
		for x = l.candidate(s, x, end); x < end; x = l.candidate(s, x+1, end) {
			if l.lists(x, s, d.Cell(s, x)) {
				l.set = append(l.set, x)
			}
		}
	} else if l.aborts { // the whole segment had finished when d was installed
		for x = d.nextAbort(s, x, end); x < end; x = d.nextAbort(s, x+1, end) {
			if len(l.long) > 0 {
				l.addLong(x)
			}
			if !d.prunes.MayCover(x) || l.lists(x, s, nil) {
				l.set = append(l.set, x)
			}
		}
	}
	return l.err == nil
}

// candidate returns the first xid in [x, end) that may belong to the result, or end. s has an array, or is nil.
func (l *lister) candidate(s *Segment, x, end core.Xid) core.Xid {
	if last := &l.last; x < last.xmax {
		for len(last.xids) > 0 && last.xids[0] < x {
			last.xids = last.xids[1:]
		}
		if x = last.xmax; len(last.xids) > 0 {
			return min(last.xids[0], end)
		}
	}
	for d := l.d; s != nil && x < end && status.Word(s.array[d.offset(x)].Load()).CommittedBy(l.csn); {
		x++ // I13: if the array had been reused, the CSN would be larger
	}
	return min(x, end)
}

// addLong passes the long transactions below limit.
func (l *lister) addLong(limit core.Xid) {
	long, set := l.long, l.set // these stay in registers
	for ; len(long) > 0 && long[0].xid < limit; long = long[1:] {
		if t := long[0]; t.load().State() == status.Watched || l.lists(t.xid, nil, &t.cell) { // I22
			set = append(set, t.xid)
		}
	}
	l.long, l.set = long, set
}

// lists reports whether x, whose segment and cell are given, belongs to the result.
func (l *lister) lists(x core.Xid, s *Segment, c *status.Cell) bool {
	var done bool
	var err error
	if l.aborts {
		done, err = l.d.Lookup(x, l.csn)
	} else {
		done, err = l.finished(x, s, c)
	}
	if err != nil {
		l.err = err
	}
	return !done
}

// finished reports whether x, whose segment and cell are given, had finished at the snapshot. If not, it never will have.
func (l *lister) finished(x core.Xid, s *Segment, c *status.Cell) (bool, error) {
	log := l.d.log
	if c != nil {
		if w := status.Word(c.Load()); log.unused(x, w) && !s.Reused() { // I13
			log.words.Seal(c, w, &l.run) // so that later calls need not list x; a checkpoint must leave x reserved
		}
	}
	w := log.loadAndPush(s, c, l.csn)
	if s.Reused() { // read the word again, from the frame
		var f *frame
		if s = log.Current().Segment(x); s != nil {
			f = s.summary.frame.load()
		}
		switch {
		case f != nil:
			w = f.word(uint64(x) & l.d.mask)
		case log.Current().dropped > l.csn:
			return false, log.tooOld()
		default:
			return true, nil
		}
	}
	done := !w.Unfinished() && w.CSN() <= l.csn
	if !done && w.State() == status.Pruned {
		return false, log.tooOld() // the word has the prune's CSN, not that of the abort; only unguarded snapshots get here
	}
	return done, nil
}
