package isolation

import "fmt"

// A Phenomenon is a kind of anomaly. The names are Adya's, where he has one.
type Phenomenon uint8

const (
	// Garbage: a version was read that nobody wrote.
	Garbage Phenomenon = iota
	// Duplicate: a list was read in which an element stands twice.
	Duplicate
	// IncompatibleOrder: no one order of the versions of a key explains what
	// was read and replaced.
	IncompatibleOrder
	// Internal: a transaction did not see what it had itself written, or saw
	// what it had yet to write.
	Internal
	// G1a: a committed transaction read, or replaced, what an aborted one wrote.
	G1a
	// G1b: a transaction read a version that its writer replaced itself.
	G1b
	// G0: a cycle of write-write dependencies.
	G0
	// G1c: a cycle of write-write and write-read dependencies, with one of the
	// latter at least.
	G1c
	// LostUpdate: a transaction wrote a key over what another had written, and
	// had read only the version before that; or two read the same version of a
	// key, and both wrote the key.
	LostUpdate
	// GSingle: a cycle with exactly one anti-dependency that is no lost update, as
	// read skew is. Where updates are lost it is not always found. Two versions of
	// one register, read one after the other, are one in whatever order they were
	// installed.
	GSingle
	// LongFork: a cycle with several anti-dependencies, no two of which follow
	// each other, as when two readers see two writes in different orders. Where
	// cycles with one of them are found, this one is not always.
	LongFork
	// G2: a cycle in which two anti-dependencies follow each other, as in write
	// skew.
	G2

	numPhenomena
)

var phenomenonNames = [numPhenomena]string{
	"garbage read", "duplicate elements", "incompatible order", "internal", "G1a", "G1b",
	"G0", "G1c", "lost update", "G-single", "long fork", "G2",
}

func (p Phenomenon) String() string {
	if p < numPhenomena {
		return phenomenonNames[p]
	}
	return fmt.Sprintf("Phenomenon(%d)", uint8(p))
}

// An Anomaly is something that some isolation level forbids, and the
// transactions that show it.
type Anomaly struct {
	Phenomenon Phenomenon

	// Predicate: one of the cycle's anti-dependencies is that of a scan which
	// did not see a key. A level that forbids the phenomenon for single keys only
	// allows that.
	Predicate bool
	// RealTime: the cycle is one only because a transaction came after another
	// had completed. Levels forbid that in their strict forms.
	RealTime bool
	// Session: the cycle is one only because of the order of a process's transactions.
	// The strong-session and strict forms of levels forbid that.
	Session bool

	// Level is the lowest that one of the transactions asked for.
	Level Level

	// Count is how many were found: of cycles, the sets of transactions that are
	// connected by them, so that there are at least so many.
	Count int

	// Txns are the transactions that show one of them, by their indices, none
	// twice: for a cycle, in its order.
	Txns []int
	// Cycle has, for each of Txns, why the next one comes after it (of the
	// last, the first one). It is nil if the phenomenon is no cycle.
	Cycle []Dependency
	// Because says in words what happened, a sentence each. If the cycle needs version
	// orders that the history does not state, their reasons follow.
	Because []string
}

// Name is the phenomenon with its qualifications, such as "G2-item" or
// "G-single, predicate, real time".
func (a *Anomaly) Name() string {
	s := a.Phenomenon.String()
	switch {
	case a.Phenomenon == G2 && !a.Predicate:
		s += "-item"
	case a.Phenomenon != G2 && a.Predicate:
		s += ", predicate"
	}
	if a.RealTime {
		s += ", real time"
	}
	if a.Session {
		s += ", process order"
	}
	return s
}

// A Dependency is why one transaction comes after another in every serial order
// that explains the history.
type Dependency struct {
	Why EdgeKind
	// Key is an index of History.Keys; of RealTime it means nothing.
	Key uint32
	// Before is the version of Key that the earlier transaction wrote, or, of an
	// anti-dependency, read; After the one that the later transaction wrote, or,
	// of WriteRead, read, which then equals Before.
	Before, After int64
	Text          string // in words
}

// An EdgeKind is a kind of [Dependency].
type EdgeKind uint8

const (
	WriteWrite    EdgeKind = iota // it wrote the version before the one that the next wrote
	WriteRead                     // it wrote the version that the next read
	ReadWrite                     // it read the version before the one that the next wrote: an anti-dependency
	PredicateRead                 // its scan did not see the key, of which the next wrote the version after
	RealTime                      // it had completed when the next was invoked
	ProcessOrder                  // its process ran it before the next
	follows                       // out of a node that stands between transactions

	numEdgeKinds
)

var edgeNames = [numEdgeKinds]string{"ww", "wr", "rw", "rw (predicate)", "real time", "process order", "follows"}

func (k EdgeKind) String() string {
	if k < numEdgeKinds {
		return edgeNames[k]
	}
	return fmt.Sprintf("EdgeKind(%d)", uint8(k))
}

// anti reports whether k is an anti-dependency.
func (k EdgeKind) anti() bool { return k == ReadWrite || k == PredicateRead }
