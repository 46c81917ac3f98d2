package trace

import "time"

// Stats summarizes a trace.
type Stats struct {
	Sessions     int
	Transactions int // all transactions, including autocommit
	Commits      int // transactions that ended with Commit
	Rollbacks    int
	Allocated    int                // AllocateCommitted operations
	ReadOnly     int                // transactions without an xid
	ByIsolation  [numIsolations]int // number of transactions with a Begin, indexed by [Isolation]
	Snapshots    int
	Draws        int // xids allocated by transactions and savepoints
	Reads        int
	Writes       int
	Savepoints   int
	RollbacksTo  int

	SerializableSessions int           // sessions with a serializable transaction
	Span                 time.Duration // time from the first operation to the last
	Longest              time.Duration // duration of the longest transaction
}

// Stats computes the statistics of t in linear time. t must be valid.
func (t *Trace) Stats() Stats {
	st := Stats{Sessions: len(t.Sessions), Span: t.Span()}
	type session struct {
		began        time.Duration
		drew, serial bool
	}
	sessions := make([]session, len(t.Sessions))
	for _, op := range t.Ops {
		s := &sessions[op.Session]
		switch op.Kind {
		case Begin:
			st.Transactions++
			st.ByIsolation[op.Isolation]++
			s.began, s.drew = op.At, false
			if op.Isolation == Serializable && !s.serial {
				s.serial = true
				st.SerializableSessions++
			}
		case AllocateCommitted:
			st.Transactions++
			st.Allocated++
			st.Writes++
		case Snapshot:
			st.Snapshots++
		case Draw:
			st.Draws++
			s.drew = true
		case Read:
			st.Reads++
		case Write:
			st.Writes++
		case Savepoint:
			st.Savepoints++
		case RollbackTo:
			st.RollbacksTo++
		case Commit, Rollback:
			if op.Kind == Commit {
				st.Commits++
			} else {
				st.Rollbacks++
			}
			if !s.drew {
				st.ReadOnly++
			}
			st.Longest = max(st.Longest, op.At-s.began)
		}
	}
	return st
}
