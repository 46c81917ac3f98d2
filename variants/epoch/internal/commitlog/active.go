package commitlog

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/status"
)

// SkipFinished moves x past a run of finished xids below limit.
func (d *Directory) SkipFinished(x, limit core.Xid) core.Xid {
	for limit = min(limit, x+core.Xid(d.log.Thresholds.ShortScan)); x < limit; x++ {
		if _, c := d.Recent(x); c == nil || status.Word(c.Load()).Unfinished() {
			break // no check of Reused is needed: if the array was reused, x has finished too
		}
	}
	return x
}

// SealBelow seals the reserved xids in [from, limit), which are allocated.
func (l *Log) SealBelow(from, limit core.Xid) {
	for from < limit {
		var run status.SealRun
		start := from
		from = limit
		l.Current().cells(start, limit, func(x core.Xid, s *Segment, c *status.Cell) bool {
			if c == nil { // I4: a Begin has reserved x, and has not added its segment yet
				l.Extend(x)
				from = x
				return false
			}
			for w := status.Word(c.Load()); l.unused(x, w) && !s.Reused(); w = status.Word(c.Load()) {
				l.words.Seal(c, w, &run)
			}
			return true
		})
	}
}

// FirstActive scans from x toward limit, for at most one array or long transaction. It returns the first active xid and
// true, or else the xid at which the scan must continue with the current directory.
func (d *Directory) FirstActive(x, limit core.Xid) (found core.Xid, active bool) {
	from, to, _ := d.skip(x, limit, clock.Never-1)
	if long := d.longFrom(x); len(long) > 0 && long[0].xid < to {
		from, to = min(from, long[0].xid), long[0].xid+1
	}
	l := d.log
	found = to
	var run status.SealRun
	d.cells(from, to, func(x core.Xid, s *Segment, c *status.Cell) bool {
		if c == nil && !l.xids.IsFirst(x) {
			l.Extend(x) // x is reserved, and needs a segment before it can be sealed
			found = x
			return false
		}
		for c != nil {
			c, w := s.Follow(c)
			if !w.Unfinished() {
				return true // x has finished, even if the array was reused and w is another xid's
			}
			if s.Reused() {
				found = x
				return false
			}
			if l.unused(x, w) {
				l.words.Seal(c, w, &run)
				continue
			}
			// Read the clock only now, so that the push makes x finish after all the xids that the scan has passed.
			if l.words.Push(c, w, l.clock.LatestSnapshot()) {
				break
			}
		}
		// x is active. If it has no cell, its Begin had not returned when d was loaded (I4). The xids below x had all
		// finished by then: none of them is in an array, because the scanned range ends with the first array or long
		// transaction.
		found, active = x, true
		return false
	})
	return found, active
}

// FirstActiveAt returns the first xid in [x, xmax) that was active at the snapshot with d and csn, or xmax if there
// is none. known is false if a prune or the reuse of an array has overwritten a CSN, or if the scan reaches a
// reserved xid that has no segment.
func (d *Directory) FirstActiveAt(x, xmax core.Xid, csn uint64) (oldest core.Xid, active, known bool) {
	l := d.log
	oldest, known = xmax, true
	var run status.SealRun
	d.cells(x, xmax, func(x core.Xid, s *Segment, c *status.Cell) bool {
		if c == nil {
			// I4: an xid without a segment is active if it is the first of its block, and otherwise reserved.
			oldest, active, known = x, true, l.xids.IsFirst(x)
			return false
		}
		c, w := s.Follow(c)
		for w.Unfinished() && !s.Reused() {
			if l.unused(x, w) {
				l.words.Seal(c, w, &run)
			} else if l.words.Push(c, w, csn) { // I1: x finishes after the snapshot
				break
			}
			c, w = s.Follow(c)
		}
		later := w.Unfinished() || w.State() != status.Sealed && w.CSN() > csn
		known = !s.Reused() && !(later && w.State() == status.Pruned)
		if later {
			oldest, active = x, true
		}
		return known && !later
	})
	return oldest, active, known
}
