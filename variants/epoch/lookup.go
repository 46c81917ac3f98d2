package epoch

import "xidlab/core"

var _ core.BatchView = (*directory)(nil)

// Lookup is a few loads for a decided x. For an x in progress the first asker
// at a number pays one compare-and-swap; from then on the bound tells.
func (d *directory) Lookup(x core.Xid, at uint64) (bool, error) {
	if s, c := d.recent(x); c != nil {
		w := word(c.Load())
		if w.committedBy(at) {
			return true, nil // also if s has been reused: see segment
		}
		if d.hides(w, at) && !s.retired.Load() {
			return false, nil
		}
	}
	return d.lookup(x, at)
}

// hides reports whether w, which is not committed by at, stays invisible at that CSN
// without a push.
func (d *directory) hides(w word, at uint64) bool {
	switch w.tag() {
	case inProgress, registered:
		return w.number() >= at // I1
	case aborted:
		return d.sweep == nil
	}
	return w.tag() == committed
}

// VisiblePrefix implements [core.BatchView]. It stops only at a row that names the
// owner, or for which the snapshot is too old.
func (d *directory) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	_, owner, low, high, at := s.Parts()
	includes := func(x core.Xid) (yes, known bool) {
		switch {
		case x < low:
			return true, true
		case x == owner:
			return false, false
		case x >= high:
			return false, true
		}
		yes, err := d.Lookup(x, at)
		return yes, err == nil
	}
	for i := 0; ; i++ {
		if i += d.decidedPrefix(rows[i:], visible[i:], &bounds{owner, low, at}); i == len(rows) {
			return i
		}
		created, known := includes(rows[i].Xmin)
		deleted := false
		if created && rows[i].Xmax != core.None {
			deleted, known = includes(rows[i].Xmax)
		}
		if !known {
			return i
		}
		visible[i] = created && !deleted
	}
}

// decidedPrefix is the fast path of VisiblePrefix: it decides rows for as long as the
// fast path of Lookup would. It makes no call, so its state stays in registers.
func (d *directory) decidedPrefix(rows []core.Version, visible []bool, b *bounds) int {
	visible = visible[:len(rows)]
	for i := range rows {
		if x := rows[i].Xmin; x >= b.low {
			s, c := d.recent(x)
			if c == nil {
				return i
			}
			if w := word(c.Load()); !w.committedBy(b.at) {
				if x == b.owner || !d.hides(w, b.at) || s.retired.Load() {
					return i
				}
				visible[i] = false
				continue
			}
		}
		x := rows[i].Xmax
		visible[i] = x == core.None
		if x >= b.low {
			s, c := d.recent(x)
			if c == nil {
				return i
			}
			if w := word(c.Load()); !w.committedBy(b.at) {
				if x == b.owner || !d.hides(w, b.at) || s.retired.Load() {
					return i
				}
				visible[i] = true
			}
		}
	}
	return len(rows)
}

type bounds struct {
	owner, low core.Xid
	at         uint64
}

// lookup is the slow path of Lookup.
func (d *directory) lookup(x core.Xid, at uint64) (bool, error) {
	for {
		s, c, w := d.load(x)
		switch w.tag() {
		case committed, forgotten, sealed:
			if w.number() <= at {
				return true, nil // of x: see segment
			}
		case aborted:
			number, ok := d.swept(x, w, at)
			if !ok {
				continue
			}
			if number <= at {
				return true, nil
			}
		case condemned:
			number, ok := d.m.sentence(x, s, c, w, at)
			if !ok {
				continue
			}
			if number <= at {
				return true, nil
			}
		default:
			// Without a cell: Begin had not returned when d was current, so
			// it draws above at, whatever it draws (I4, I5).
			if c != nil && !d.m.raise(c, w, at) {
				continue
			}
		}
		if s.reused() {
			return d.m.outlived(x, at)
		}
		return false, nil
	}
}
