package pglog

import (
	"encoding/binary"

	"xidlab/harness/trace"
	"xidlab/internal/spill"
)

// This file says how values are kept in the importer's store. A field that is missing here is lost.

func (im *importer) recordFields(c *spill.Coder, r *record) {
	spill.Number(c, &r.at)
	spill.Number(c, &r.took)
	spill.Number(c, &r.seq)
	spill.Number(c, &r.line)
	im.positionFields(c, &r.pos)
	c.Text(&r.packed)
	spill.Number(c, &r.text)
	spill.Number(c, &r.xid)
	spill.Number(c, &r.local)
	spill.Number(c, &r.zone)
	spill.Number(c, &r.database)
	spill.Number(c, &r.process)
	spill.Number(c, &r.kind)
	spill.Number(c, &r.state)
	spill.Number(c, &r.extra)
	failed := r.failure != nil
	c.Flags(&r.showsVxid, &r.showsXid, &r.atEnd, &r.extended, &r.client, &r.afterGap, &r.byPid, &r.namesTables, &failed)
	if !failed {
		return
	}
	if c.Reading() {
		r.failure = &failure{}
	}
	c.Text(&r.failure.tag)
	spill.Number(c, &r.failure.index)
	spill.Number(c, &r.failure.progress)
	c.Flags(&r.failure.unlogged, &r.failure.conflict)
}

func (im *importer) stmtFields(c *spill.Coder, st *stmt) {
	spill.Number(c, &st.verb)
	c.Text(&st.tag)
	c.Flags(&st.singleRow, &st.calls, &st.iso.set, &st.chain)
	spill.Number(c, &st.xids)
	spill.Number(c, &st.iso.level)
	c.Text(&st.name)
	spill.Number(c, &st.sleep)
	im.word(c, (*string)(&st.note))
	for _, objects := range []*[]trace.Object{&st.reads, &st.writes} {
		n := len(*objects)
		if spill.Number(c, &n); c.Reading() {
			*objects = make([]trace.Object, n)
		}
		for i := range *objects {
			c.Text(&(*objects)[i].Table)
			c.Text(&(*objects)[i].Key)
		}
	}
}

func connectionFields(c *spill.Coder, conn *connection) {
	c.Text(&conn.name)
	spill.Number(c, &conn.database)
	spill.Number(c, &conn.records)
}

func (im *importer) phaseFields(c *spill.Coder, p *phase) {
	spill.Number(c, &p.op.At)
	spill.Number(c, &p.op.Kind)
	spill.Number(c, &p.seq)
	c.Text(&p.gid)
	im.positionFields(c, &p.pos)
	c.Flags(&p.decides)
	spill.Number(c, &p.session)
	spill.Number(c, &p.begin)
	spill.Number(c, &p.end)
}

func (im *importer) positionFields(c *spill.Coder, p *position) {
	im.word(c, &p.File)
	spill.Number(c, &p.Line)
	spill.Number(c, &p.Column)
}

// word codes one of the few strings that many values share.
func (im *importer) word(c *spill.Coder, s *string) {
	var n uint32
	if !c.Reading() {
		n = im.words.number(*s)
	}
	spill.Number(c, &n)
	*s = im.words.name(n)
}

// A packer converts the statements of a record to a string and back. They stay packed while the
// records are sorted, and do not hold the text of their line in memory.
type packer struct {
	fields func(*spill.Coder, *stmt)
	coder  spill.Coder
	stmt   stmt // the one that is being packed
	one    []byte
	all    []byte
	recent map[string]*stmt // equal statements share one copy
}

// add adds a statement to those that finish gives to r.
func (p *packer) add(r *record, st stmt) {
	p.stmt = st
	p.one = spill.Encode(&p.coder, p.one[:0], &p.stmt, p.fields)
	p.all = append(binary.AppendUvarint(p.all, uint64(len(p.one))), p.one...)
	r.namesTables = r.namesTables || len(st.reads)+len(st.writes) > 0
}

func (p *packer) finish(r *record) { r.packed, p.all = string(p.all), p.all[:0] }

// packAction gives r one statement without objects.
func (p *packer) packAction(r *record, a action) {
	p.add(r, stmt{action: a})
	p.finish(r)
}

// unpack sets r.stmts.
func (p *packer) unpack(r *record) {
	const most, longest = 1 << 12, 1 << 8 // most keys occur once
	p.one = append(p.one[:0], r.packed...)
	for rest := p.one; len(rest) > 0; {
		n, size := binary.Uvarint(rest)
		one := rest[size:][:n]
		st := p.recent[string(one)]
		if st == nil {
			st = &stmt{}
			spill.Decode(&p.coder, one, st, p.fields)
			if len(p.recent) == most {
				clear(p.recent)
			}
			if n <= longest {
				p.recent[string(one)] = st
			}
		}
		r.stmts, rest = append(r.stmts, st), rest[size:][n:]
	}
}
