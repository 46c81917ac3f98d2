package pglog

import (
	"fmt"
	"math"
	"slices"

	"xidlab/harness/trace"
	"xidlab/internal/spill"
)

// A phase is a PREPARE TRANSACTION, or the statement that decides its outcome. A prepared
// transaction has ended in its session, but stays open until any session commits it or rolls it back.
type phase struct {
	sessionOp // the end of the transaction, which is a Commit until it is known
	gid       string
	pos       position
	decides   bool

	// These locate a prepared transaction.
	session    uint32
	begin, end int // indexes in the session's operations
}

func (im *importer) addPhase(p phase) {
	key := spill.Key{int64(p.op.At), int64(p.seq)}
	if p.decides {
		key[2] = 1
	}
	im.phases.Add(key, p)
}

// finishPrepared is COMMIT PREPARED or ROLLBACK PREPARED.
func (s *session) finishPrepared(st *stmt) {
	op := trace.Op{At: s.now, Kind: trace.Commit}
	if st.verb == vRollbackPrepared {
		op.Kind = trace.Rollback
	}
	s.im.addPhase(phase{sessionOp: sessionOp{op: op, seq: s.seq}, gid: st.name, pos: s.pos, decides: true})
}

// decidePrepared returns the prepared transactions with their outcomes, by session and in its order.
func (im *importer) decidePrepared() *spill.Sorter[phase] {
	type numbered struct {
		phase
		n int
	}
	decided := spill.NewSorter(im.store, im.phaseFields)
	keep := func(p phase) { decided.Add(spill.Key{int64(p.session), int64(p.end)}, p) }
	first, unpaired := numbered{n: math.MaxInt}, 0
	lacksOther := func(p numbered) { // the other phase is not in the log
		if unpaired++; p.n < first.n {
			first = p
		}
		if !p.decides {
			keep(p.phase)
		}
	}
	waiting, n := map[string]numbered{}, 0
	for p := range im.phases.Drain() {
		n++
		switch prepared, ok := waiting[p.gid]; {
		case !p.decides:
			if waiting[p.gid] = (numbered{p, n}); ok {
				lacksOther(prepared)
			}
		case ok:
			prepared.sessionOp = p.sessionOp
			keep(prepared.phase)
			delete(waiting, p.gid)
		default:
			lacksOther(numbered{p, n})
		}
	}
	for _, p := range waiting {
		lacksOther(p)
	}
	im.notes.add(TwoPhase, unpaired, first.pos)
	return decided
}

// endPrepared gives prepared transactions their outcomes. A transaction that outlasts the start of
// the next one moves to a further session, because a session of a trace has one transaction at a time.
func (im *importer) endPrepared() {
	decided := im.decidePrepared()
	p, ok := decided.Next()
	for _, kept := range im.lists {
		if !ok || p.session != kept.session {
			continue
		}
		rest, total, firstNew := *kept, kept.n, len(im.lists)
		rest.rewind()
		*kept = opList{session: kept.session}
		for ; ok && p.session == kept.session; p, ok = decided.Next() {
			im.move(kept, &rest, p.begin-(total-rest.n))
			var tx opList
			im.move(&tx, &rest, p.end-p.begin)
			tx.add(p.sessionOp) // in place of the next operation
			rest.next()
			tx.rewind()
			to := kept
			if rest.n > 0 && p.compare(rest.peek()) > 0 {
				to = im.freeSession(kept.session, im.lists[firstNew:], tx.peek())
			}
			im.move(to, &tx, tx.n)
		}
		im.move(kept, &rest, rest.n)
	}
}

func (im *importer) move(to, from *opList, n int) {
	for range n {
		to.flush(im.store)
		to.add(from.next())
	}
}

// freeSession returns one of the further sessions of a session that is idle at begin, or adds one.
func (im *importer) freeSession(session uint32, further []*opList, begin sessionOp) *opList {
	const searched = 64 // of the newest sessions
	recent := further[max(len(further)-searched, 0):]
	if i := slices.IndexFunc(recent, func(l *opList) bool { return l.last.compare(begin) <= 0 }); i >= 0 {
		return recent[i]
	}
	l := im.addSession(fmt.Sprintf("%s/prepared%d", im.sessions[session], len(further)+1))
	im.lists = append(im.lists, l)
	return l
}
