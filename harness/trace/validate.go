package trace

import (
	"fmt"
	"math"
	"time"
)

// Validate checks, in linear time, the rules that replay relies on, and returns an error for the
// first violation:
//   - Operations refer only to sessions and objects that exist, and their times do not decrease.
//   - Transactions are numbered in the order of their first operations.
//   - A session runs one transaction at a time, and every transaction ends.
//   - A transaction takes a snapshot before it reads, and allocates an xid before it writes.
//   - A savepoint is set before it is released or rolled back to.
func (t *Trace) Validate() error {
	if uint64(len(t.Ops)) > math.MaxUint32 || uint64(len(t.Sessions)) > math.MaxUint32 || uint64(len(t.Objects)) > math.MaxUint32 {
		return fmt.Errorf("trace of %d operations: at most %d are supported", len(t.Ops), uint32(math.MaxUint32))
	}
	v := validator{sessions: make([]sessionState, len(t.Sessions)), objects: uint32(len(t.Objects))}
	for i, op := range t.Ops {
		if msg := v.step(op); msg != "" {
			return fmt.Errorf("operation %d (%v of session %d, transaction %d): %s", i, op.Kind, op.Session, op.Tx, msg)
		}
	}
	for i, s := range v.sessions {
		if s.open {
			return fmt.Errorf("transaction %d of session %d does not end", s.tx, i)
		}
	}
	return nil
}

type validator struct {
	sessions []sessionState
	objects  uint32
	next     uint32 // the number of the next transaction
	now      time.Duration
}

type sessionState struct {
	open, snapshot bool
	tx             uint32
	drawn          []bool // by level; its length is one more than the innermost
}

func (v *validator) step(op Op) string {
	switch {
	case op.Kind >= numKinds:
		return "unknown kind of operation"
	case op.Isolation >= numIsolations || op.Isolation != 0 && op.Kind != Begin:
		return "invalid isolation level"
	case op.At < v.now:
		return "its time is earlier than that of the previous operation"
	case uint64(op.Session) >= uint64(len(v.sessions)):
		return "no such session"
	case op.Kind.hasObject() && op.Object >= v.objects || !op.Kind.hasObject() && op.Object != 0:
		return "invalid object"
	case !op.Kind.hasLevel() && op.Level != 0:
		return "invalid savepoint level"
	}
	v.now = op.At
	s := &v.sessions[op.Session]
	if op.Kind.Opens() {
		if s.open {
			return "the session's previous transaction has not ended"
		}
		if op.Tx != v.next {
			return fmt.Sprintf("the transaction is not numbered in order, want %d", v.next)
		}
		v.next++
		s.open, s.snapshot, s.tx = op.Kind == Begin, false, op.Tx
		s.drawn = append(s.drawn[:0], false)
		return ""
	}
	if !s.open || s.tx != op.Tx {
		return "the transaction is not the one that is open in this session"
	}
	inner := len(s.drawn) - 1
	switch level := int(op.Level); op.Kind {
	case Snapshot:
		s.snapshot = true
	case Draw:
		if level > inner || s.drawn[level] || level > 0 && !s.drawn[level-1] {
			return "the savepoint level is not open, already has an xid, or has a parent without an xid"
		}
		s.drawn[level] = true
	case Read:
		if !s.snapshot {
			return "the transaction reads before it has a snapshot"
		}
	case Write:
		if !s.drawn[inner] {
			return "the transaction writes before it has an xid"
		}
	case Savepoint:
		if level != inner+1 {
			return "a new savepoint's level must be the innermost open level plus one"
		}
		s.drawn = append(s.drawn, false)
	case Release, RollbackTo:
		if level < 1 || level > inner {
			return "no savepoint is open at this level"
		}
		s.drawn = s.drawn[:level]
		if op.Kind == RollbackTo {
			s.drawn = append(s.drawn, false)
		}
	case Commit, Rollback:
		s.open = false
	}
	return ""
}
