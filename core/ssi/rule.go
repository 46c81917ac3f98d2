package ssi

import (
	"xidlab/core"
	"xidlab/internal/invariants"
)

// An out is the earliest commit among the out-conflicts of a transaction.
type out struct {
	csn uint64 // or never
	xid core.Xid
	key *key // that was read
}

// judge says which dangerous structure a commit of t would complete: nil if none.
// It also returns the earliest of t's out-conflicts, as far as it is needed. It
// needs the locks of all that t has read and declared.
func (k *Tracker) judge(t *tx) (out, *core.SerializationError) {
	at := t.at
	if invariants.Enabled && k.horizon.Load() > at {
		panic("ssi: records of transactions concurrent with an active one may have been freed")
	}
	first := out{csn: never}
	for i := range t.reads.singles {
		of := &t.reads.singles[i]
		if s := k.parts[k.part(of)].marks.Read(); s.last > at {
			if e := first.search(t, s, of); e != nil {
				return first, e
			}
		}
	}
	for i := range t.reads.wholes {
		of := &t.reads.wholes[i]
		n := k.sizes.stripes
		for s := n * k.group(of); s < n*k.group(of)+n; s++ {
			if log := k.stripes[s].writers.Read(); log.last > at {
				if e := first.search(t, log, of); e != nil {
					return first, e
				}
			}
		}
	}
	if first.csn == never {
		return first, nil
	}
	for i := range t.writes {
		of := &t.writes[i]
		if e := first.pivot(t, k.parts[k.part(of)].marks.Read(), of); e != nil {
			return first, e
		}
	}
	for i := range t.wholes {
		of := &t.wholes[i]
		if e := first.pivot(t, k.groups[k.group(of)].readers.Read(), of); e != nil {
			return first, e
		}
	}
	return first, nil
}

// search notes the conflicts from t to the writers of a key or whole that t read. The shelf s
// has records that are newer than the snapshot of t.
func (o *out) search(t *tx, s *shelf, of *key) *core.SerializationError {
	at := t.at
	for m := s.newest(of, writer, at); m != nil; m = s.older(m, at) {
		if !m.at(of, writer) {
			continue
		}
		if e := o.add(t, m, of, at); e != nil {
			return e
		}
	}
	if m, ok := s.evictedWriter(of, at); ok {
		return o.add(t, &m, of, at)
	}
	return nil
}

// add takes note of a conflict from t to p, at a key that t read. It refuses t as
// Tin of a dangerous structure with the pivot p.
//
// p committed, with an out-conflict to a Tout that had committed before. t commits
// after both. If t wrote nothing, its snapshot must include Tout.
func (o *out) add(t *tx, p *mark, of *key, at uint64) *core.SerializationError {
	if p.csn < o.csn {
		*o = out{p.csn, p.xid, of}
	}
	dangerous := p.limit != never
	if dangerous && len(t.writes) == 0 {
		dangerous = p.limit <= at
	}
	if !dangerous {
		return nil
	}
	return &core.SerializationError{Xid: t.xid, In: t.xid, Pivot: p.xid, Out: p.out, InKey: of.String()}
}

// pivot looks among the readers of a key that t wrote, or of a whole that it wrote
// in, for a Tin of a dangerous structure with the pivot t and the Tout o, which
// is the most dangerous there is, being the first to commit. (A Tin that committed
// no earlier than o overlaps with t, since o does.)
func (o *out) pivot(t *tx, s *shelf, of *key) *core.SerializationError {
	from := o.csn - 1 // who committed before o is no Tin
	for r := s.newest(of, reader, from); r != nil; r = s.older(r, from) {
		if r.at(of, reader) && o.csn <= r.limit {
			return o.refusal(t, r.xid, of)
		}
	}
	if s.last > from && s.evictedReader(of, o.csn) {
		return o.refusal(t, core.None, of)
	}
	return nil
}

// refusal is that of t, which wrote of, between r and o.
func (o *out) refusal(t *tx, r core.Xid, of *key) *core.SerializationError {
	return &core.SerializationError{Xid: t.xid, In: r, Pivot: t.xid, Out: o.xid, InKey: of.String(), OutKey: o.key.String()}
}

// leaveMarks notes what t, which has just committed, read and wrote. It needs the
// locks that judge had, since then.
func (k *Tracker) leaveMarks(t *tx, csn uint64, first out) {
	r := mark{role: reader, xid: t.xid, csn: csn, limit: csn}
	if len(t.writes) == 0 {
		r.limit = t.at
	}
	w := mark{role: writer, xid: t.xid, csn: csn, limit: first.csn, out: first.xid}
	for i := range t.reads.singles {
		of := &t.reads.singles[i]
		s := k.parts[k.part(of)].marks.Write()
		m := s.newest(of, reader, csn-1)
		for m != nil && m.xid == t.xid && !m.at(of, reader) {
			m = s.older(m, csn-1)
		}
		if m != nil && m.xid == t.xid {
			continue // t read it twice
		}
		s.room(k, t)
		s.put(of, &r)
	}
	for i := range t.writes {
		s := k.parts[k.part(&t.writes[i])].marks.Write()
		s.room(k, t)
		s.put(&t.writes[i], &w)
	}
	for i := range t.reads.wholes {
		s := k.groups[k.group(&t.reads.wholes[i])].readers.Write()
		s.room(k, t)
		s.put(&t.reads.wholes[i], &r)
	}
	for i := range t.wholes {
		s := k.stripes[k.group(&t.wholes[i])*k.sizes.stripes+t.stripe].writers.Write()
		s.room(k, t)
		s.put(&t.wholes[i], &w)
	}
}
