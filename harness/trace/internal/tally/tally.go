// Package tally counts what a trace has.
package tally

import (
	"time"

	"xidlab/harness/trace"
)

// Stats summarizes a trace.
type Stats struct {
	Sessions     int
	Transactions int // all transactions, including autocommit
	Commits      int // transactions that ended with Commit
	Rollbacks    int
	Allocated    int                         // AllocateCommitted operations
	ReadOnly     int                         // transactions without an xid
	ByIsolation  [trace.Serializable + 1]int // number of transactions with a Begin, indexed by isolation level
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

// Of computes the statistics of t in linear time. t must be valid.
func Of(t *trace.Trace) Stats {
	st := Stats{Sessions: len(t.Sessions), Span: t.Span()}
	type session struct {
		began        time.Duration
		drew, serial bool
	}
	sessions := make([]session, len(t.Sessions))
	for _, op := range t.Ops {
		s := &sessions[op.Session]
		switch op.Kind {
		case trace.Begin:
			st.Transactions++
			st.ByIsolation[op.Isolation]++
			s.began, s.drew = op.At, false
			if op.Isolation == trace.Serializable && !s.serial {
				s.serial = true
				st.SerializableSessions++
			}
		case trace.AllocateCommitted:
			st.Transactions++
			st.Allocated++
			st.Writes++
		case trace.Snapshot:
			st.Snapshots++
		case trace.Draw:
			st.Draws++
			s.drew = true
		case trace.Read:
			st.Reads++
		case trace.Write:
			st.Writes++
		case trace.Savepoint:
			st.Savepoints++
		case trace.RollbackTo:
			st.RollbacksTo++
		case trace.Commit, trace.Rollback:
			if op.Kind == trace.Commit {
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
