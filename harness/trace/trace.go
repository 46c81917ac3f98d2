package trace

import (
	"fmt"
	"time"
)

// A Trace is a recorded workload. It is immutable once built, and then safe for
// concurrent use.
type Trace struct {
	Source   string    // describes where the trace came from
	Start    time.Time // the time from which Op.At counts, in UTC; it must lie in the years 1678 to 2262
	Sessions []string  // the sessions' names, indexed by Op.Session
	Objects  []Object  // the objects that are read and written, indexed by Op.Object
	Ops      []Op      // in global order; At never decreases
}

// An Object is what a Read or a Write touches: the rows of Table that Key
// describes ("aid=#5": one column equal to one numbered value), or all of them if Key
// is empty. Two objects of one table whose keys name different columns may overlap.
type Object struct{ Table, Key string }

func (o Object) String() string {
	if o.Key == "" {
		return o.Table
	}
	return o.Table + "[" + o.Key + "]"
}

// An Op is one operation of one session.
type Op struct {
	At        time.Duration // time since the trace's Start
	Session   uint32        // index into the trace's Sessions
	Tx        uint32        // the transaction; numbered in the order of first operations
	Object    uint32        // for Read, Write and AllocateCommitted: index into Objects
	Level     uint16        // for Draw, Savepoint, Release and RollbackTo: the savepoint level
	Kind      Kind
	Isolation Isolation // for Begin: the transaction's isolation level
}

// A Kind says what an Op does.
type Kind uint8

const (
	// Begin starts a transaction. It allocates no xid.
	Begin Kind = iota
	// Snapshot takes the snapshot that the following reads and writes use.
	Snapshot
	// Draw allocates an xid for the savepoint level Level. If Level is 0, which is the transaction
	// itself, the xid also becomes the owner of the snapshot.
	Draw
	// Read reads Object through the current snapshot.
	Read
	// Write creates versions of Object with the xid of the innermost savepoint level.
	Write
	// Savepoint opens the savepoint level Level, which is one above the innermost open level.
	Savepoint
	// Release closes Level and the levels above it; their xids will commit with the transaction.
	Release
	// RollbackTo rolls back the xids of Level and of the levels above it. It closes the levels above;
	// Level itself stays open, without an xid.
	RollbackTo
	// Commit commits the transaction, including every savepoint level that is still open.
	Commit
	// Rollback ends the transaction.
	Rollback
	// AllocateCommitted is a whole transaction: an autocommit write of one
	// row of Object.
	AllocateCommitted

	numKinds
)

var kindNames = [numKinds]string{
	"begin", "snapshot", "draw", "read", "write", "savepoint", "release",
	"rollback-to", "commit", "rollback", "allocate-committed",
}

func (k Kind) String() string {
	if k < numKinds {
		return kindNames[k]
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

func (k Kind) hasLevel() bool {
	return k == Draw || k == Savepoint || k == Release || k == RollbackTo
}

func (k Kind) hasObject() bool { return k == Read || k == Write || k == AllocateCommitted }

// Opens reports whether k is the first operation of a transaction.
func (k Kind) Opens() bool { return k == Begin || k == AllocateCommitted }

// Ends reports whether k is the last operation of a transaction.
func (k Kind) Ends() bool { return k == Commit || k == Rollback || k == AllocateCommitted }

// An Isolation is the isolation level of a transaction.
type Isolation uint8

const (
	// ReadCommitted takes a snapshot for every statement.
	ReadCommitted Isolation = iota
	// RepeatableRead takes one snapshot for the transaction: snapshot isolation.
	RepeatableRead
	// Serializable takes one snapshot for the transaction. The recorded server also checked it for
	// dangerous structures (SSI).
	Serializable

	numIsolations
)

var isolationNames = [numIsolations]string{"read committed", "repeatable read", "serializable"}

func (i Isolation) String() string {
	if i < numIsolations {
		return isolationNames[i]
	}
	return fmt.Sprintf("Isolation(%d)", uint8(i))
}

// Span returns the time of the last operation.
func (t *Trace) Span() time.Duration {
	if len(t.Ops) == 0 {
		return 0
	}
	return t.Ops[len(t.Ops)-1].At
}
