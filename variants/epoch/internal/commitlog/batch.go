package commitlog

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

var _ core.BatchView = (*Directory)(nil)

// A probe holds the parts of a snapshot for the loop over a page.
type probe struct {
	owner, low, xmax core.Xid
	csn              uint64

	last    core.Xid // the slow path's last xid: the rows of a page often share a transaction
	visible bool     // the answer for last
}

// VisiblePrefix implements [core.BatchView]. It stops only at a row for which s is too old.
func (d *Directory) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	var p probe
	_, p.owner, p.low, p.xmax, p.csn = s.Parts()
	i := 0
	for visible = visible[:len(rows)]; i < len(rows) && rows[i].Xmin < p.low && rows[i].Xmax == core.None; i++ {
		visible[i] = true
	}
	if i < len(rows) {
		d.log.Low.catchUp(p.xmax)
	}
	for ; i < len(rows); i++ {
		// Try the fast path unless it would stop at once.
		if x := rows[i].Xmin; x < p.low || x != p.last && d.index(x) < uint64(len(d.newest)) {
			if i += d.fastPrefix(&p, rows[i:], visible[i:]); i == len(rows) {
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

// includes answers as [core.Snapshot.Lookup] does. None is below every low bound.
func (d *Directory) includes(p *probe, x core.Xid) (yes, known bool) {
	var err error
	switch {
	case x < p.low:
		return true, true
	case x == p.last:
		return p.visible, true
	case x == p.owner:
		yes, err = d.RolledBack(x, p.csn)
		yes = !yes
	case x < p.xmax:
		if yes, known = d.lookupCompacted(x); !known {
			yes, err = d.Lookup(x, p.csn)
		}
	}
	p.last, p.visible = x, yes
	return yes, err == nil
}

// fastPrefix decides rows while their creators take the fast path of Lookup and their deleters, if
// any, are visible. It returns their number. It makes no call, so its state stays in registers.
func (d *Directory) fastPrefix(p *probe, rows []core.Version, visible []bool) int {
	visible = visible[:len(rows)]
	for n := range rows {
		if x := rows[n].Xmin; x >= p.low {
			i := d.index(x)
			if i >= uint64(len(d.newest)) {
				return n
			}
			s, j := d.newest[i], d.offset(x)
			if s == nil || j >= uint64(len(s.array)) {
				return n
			}
			if w := status.Word(s.array[j].Load()); !w.CommittedBy(p.csn) {
				if x == p.owner || !d.invisible(x, w, p.csn) || s.reused.Load() {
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
			if _, c := d.Recent(x); c == nil || !status.Word(c.Load()).CommittedBy(p.csn) {
				return n
			}
		}
		visible[n] = false
	}
	return len(rows)
}
