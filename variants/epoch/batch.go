package epoch

import "xidlab/core"

var _ core.BatchView = (*directory)(nil)

// A probe is what the loop over a page needs of a snapshot.
type probe struct {
	owner, low, high core.Xid
	at               uint64

	// The last answer of the slow path: the rows of a page often share a transaction.
	last     core.Xid
	included bool
}

// VisiblePrefix implements [core.BatchView]. It stops only at a row for which the
// snapshot is too old.
func (d *directory) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	var p probe
	_, p.owner, p.low, p.high, p.at = s.Parts()
	i := 0
	for visible = visible[:len(rows)]; i < len(rows) && rows[i].Xmin < p.low && rows[i].Xmax == core.None; i++ {
		visible[i] = true
	}
	if i < len(rows) {
		d.m.catchUpLow(p.high)
	}
	for ; i < len(rows); i++ {
		// Try the fast path unless it would stop at once.
		if x := rows[i].Xmin; x < p.low || x != p.last && d.index(x) < uint64(len(d.newest)) {
			if i += d.decidedPrefix(&p, rows[i:], visible[i:]); i == len(rows) {
				break
			}
		}
		created, known := d.includes(&p, rows[i].Xmin)
		deleted := false
		if known && created && rows[i].Xmax != core.None {
			deleted, known = d.includes(&p, rows[i].Xmax)
		}
		if !known {
			return i
		}
		visible[i] = created && !deleted
	}
	return len(rows)
}

// includes is [core.Snapshot.Lookup]. None is below every low bound.
func (d *directory) includes(p *probe, x core.Xid) (yes, known bool) {
	var err error
	switch {
	case x < p.low:
		return true, true
	case x == p.last:
		return p.included, true
	case x == p.owner:
		yes, err = d.RolledBack(x, p.at)
		yes = !yes
	case x < p.high:
		if yes, known = d.compacted(x); !known {
			yes, err = d.Lookup(x, p.at)
		}
	}
	p.last, p.included = x, yes
	return yes, err == nil
}

// decidedPrefix is the fast path of VisiblePrefix: it decides rows for as long as their
// creators take the fast path of Lookup and their deleters are visible. It makes no call,
// so its state stays in registers.
func (d *directory) decidedPrefix(p *probe, rows []core.Version, visible []bool) int {
	visible = visible[:len(rows)]
	for n := range rows {
		if x := rows[n].Xmin; x >= p.low {
			i := d.index(x)
			if i >= uint64(len(d.newest)) {
				return n
			}
			s, j := d.newest[i], d.offset(x)
			if s == nil || j >= uint64(len(s.words)) {
				return n
			}
			if w := word(s.words[j].Load()); !w.committedBy(p.at) {
				if x == p.owner || !d.hides(x, w, p.at) || s.retired.Load() {
					return n
				}
				visible[n] = false
				continue
			}
		}
		x := rows[n].Xmax
		if x == core.None {
			visible[n] = true
			continue
		}
		if x >= p.low {
			if _, c := d.recent(x); c == nil || !word(c.Load()).committedBy(p.at) {
				return n
			}
		}
		visible[n] = false
	}
	return len(rows)
}
