package pglog

import (
	"fmt"
	"slices"

	"xidlab/harness/trace"
)

// A preparedTransaction has ended in its session by PREPARE TRANSACTION. It stays open
// until any session commits it or rolls it back.
type preparedTransaction struct {
	gid        string
	begin, end int // indexes in the session's ops; the end is a Commit until it is known
	pos        Position
}

// A phase is a PREPARE TRANSACTION, or the statement that decides its outcome.
type phase struct {
	sessionOp
	gid      string
	pos      Position
	prepared *sessionOp // the end of the transaction; nil for a decision
}

// finishPrepared is COMMIT PREPARED or ROLLBACK PREPARED.
func (s *session) finishPrepared(st *stmt) {
	op := trace.Op{At: s.now, Kind: trace.Commit}
	if st.verb == vRollbackPrepared {
		op.Kind = trace.Rollback
	}
	s.im.decisions = append(s.im.decisions, phase{sessionOp: sessionOp{op: op, seq: s.seq}, gid: st.name, pos: s.pos})
}

// decidePrepared gives prepared transactions their outcomes. It returns the sessions,
// with new ones for the transactions that outlast the next of their own session.
func (im *importer) decidePrepared(sessions []*session) []*session {
	var phases []phase
	for _, s := range sessions {
		for _, p := range s.prepared {
			phases = append(phases, phase{s.ops[p.end], p.gid, p.pos, &s.ops[p.end]})
		}
	}
	phases = append(phases, im.decisions...)
	slices.SortStableFunc(phases, func(a, b phase) int { return a.compare(b.sessionOp) })
	waiting := map[string]*phase{}
	for i := range phases {
		switch p, first := &phases[i], waiting[phases[i].gid]; {
		case p.prepared != nil:
			waiting[p.gid] = p
		case first != nil:
			*first.prepared = p.sessionOp
			first.pos, p.pos = Position{}, Position{}
			delete(waiting, p.gid)
		}
	}
	for _, p := range phases {
		if p.pos != (Position{}) { // the other phase is not in the log
			im.notes.add(TwoPhase, 1, p.pos)
		}
	}
	for _, s := range sessions {
		sessions = append(sessions, s.detachPrepared()...)
	}
	return sessions
}

// detachPrepared moves overlapping transactions to further sessions, because a session of
// a trace has one transaction at a time.
func (s *session) detachPrepared() (more []*session) {
	if len(s.prepared) == 0 {
		return nil
	}
	const searched = 64 // of the newest sessions, for one that is free
	var kept []sessionOp
	from := 0
	for _, p := range s.prepared {
		if p.end+1 == len(s.ops) || s.ops[p.end].compare(s.ops[p.end+1]) <= 0 {
			continue
		}
		recent := more[max(len(more)-searched, 0):]
		i := slices.IndexFunc(recent, func(o *session) bool { return o.ops[len(o.ops)-1].compare(s.ops[p.begin]) <= 0 })
		if i < 0 {
			more = append(more, &session{name: fmt.Sprintf("%s/prepared%d", s.name, len(more)+1)})
			recent, i = more, len(more)-1
		}
		recent[i].ops = append(recent[i].ops, s.ops[p.begin:p.end+1]...)
		kept, from = append(kept, s.ops[from:p.begin]...), p.end+1
	}
	s.ops = append(kept, s.ops[from:]...)
	return more
}
