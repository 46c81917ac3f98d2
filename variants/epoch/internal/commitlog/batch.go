package commitlog

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

var _ core.BatchView = (*Directory)(nil)

// A probe holds the fields of a snapshot while VisiblePrefix checks a batch of rows.
type probe struct {
	owner, low, xmax core.Xid
	csn              uint64

	last    core.Xid // the xid of the previous slow lookup; adjacent rows often have the same xid
	visible bool     // the result of that lookup
}

// VisiblePrefix implements [core.BatchView]. It stops early only at a row whose lookup fails with ErrTooOld.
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
		if n := d.committedPrefix(&p, rows[i:], visible[i:]); n > 0 {
			i += n - 1
			continue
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

// includes reports whether the snapshot p sees x. known is false if the snapshot is too old for an answer.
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

// fastPrefix decides the visibility of the leading rows, and returns their number. It stops at a row whose Xmin needs
// the slow path of Lookup, or whose Xmax is set but not clearly visible. It makes no call, so its state stays in
// registers.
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

// committedPrefix is fastPrefix for the leading rows whose xids have all clearly committed. It also reads the older
// segments, which would slow that loop down.
func (d *Directory) committedPrefix(p *probe, rows []core.Version, visible []bool) int {
	visible = visible[:len(rows)]
	for n := range rows {
		for x, deleter := rows[n].Xmin, rows[n].Xmax; ; x, deleter = deleter, core.None {
			if i := uint64(x) >> (d.shift & 63); i < d.base {
				if !d.older.get(i).lacksAbort(x, d.shift) || d.mayBeLong(x) { // as in lookupOlder
					return n
				}
			} else if _, c := d.Recent(x); c == nil || !status.Word(c.Load()).CommittedBy(p.csn) {
				return n
			}
			if deleter == core.None {
				break
			}
		}
		visible[n] = rows[n].Xmax == core.None
	}
	return len(rows)
}
