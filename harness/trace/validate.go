package trace

import (
	"fmt"
	"math"
	"time"
)

// Validate returns an error for the first operation that violates the model, or nil. Replay relies on
// these rules: sessions and objects exist; times do not decrease; transactions are numbered in the
// order of their first operations, run one at a time per session, and all end; a read follows a
// snapshot, and a write follows an xid; levels are opened before they are closed. Validate takes
// linear time.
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
		return "earlier than the operation before it"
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
			return "the transaction before it has not ended"
		}
		if op.Tx != v.next {
			return fmt.Sprintf("not numbered in order, want %d", v.next)
		}
		v.next++
		s.open, s.snapshot, s.tx = op.Kind == Begin, false, op.Tx
		s.drawn = append(s.drawn[:0], false)
		return ""
	}
	if !s.open || s.tx != op.Tx {
		return "not the session's open transaction"
	}
	inner := len(s.drawn) - 1
	switch level := int(op.Level); op.Kind {
	case Snapshot:
		s.snapshot = true
	case Draw:
		if level > inner || s.drawn[level] || level > 0 && !s.drawn[level-1] {
			return "this level cannot allocate an xid now"
		}
		s.drawn[level] = true
	case Read:
		if !s.snapshot {
			return "no snapshot yet"
		}
	case Write:
		if !s.drawn[inner] {
			return "no xid yet"
		}
	case Savepoint:
		if level != inner+1 {
			return "not one above the innermost level"
		}
		s.drawn = append(s.drawn, false)
	case Release, RollbackTo:
		if level < 1 || level > inner {
			return "no such level"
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
