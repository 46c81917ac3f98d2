package isolation

// A Phenomenon is a kind of anomaly. Adya's names are used where they exist.
type Phenomenon uint8

const (
	// Garbage: a transaction read a version that no transaction wrote.
	Garbage Phenomenon = iota
	// Duplicate: a list read contains an element twice.
	Duplicate
	// IncompatibleOrder: no single version order of a key explains its reads and
	// overwrites.
	IncompatibleOrder
	// Internal: a transaction missed its own earlier write, or saw its own later
	// write.
	Internal
	// G1a: a committed transaction read or replaced a version that an aborted one
	// wrote.
	G1a
	// G1b: a transaction read an intermediate version, which its writer later
	// overwrote.
	G1b
	// G0: a cycle of write-write dependencies.
	G0
	// G1c: a cycle of write-write and write-read dependencies, with at least one
	// write-read dependency.
	G1c
	// LostUpdate: a transaction overwrote another's write after reading only the
	// version before it; or two transactions read the same version of a key and
	// both wrote the key.
	LostUpdate
	// GSingle: a cycle with exactly one anti-dependency, other than a lost update;
	// for example, read skew. It may be missed in a history with lost updates. A
	// transaction that reads two different versions of one register is a GSingle,
	// whichever of the two versions came first.
	GSingle
	// LongFork: a cycle with several anti-dependencies, no two of them consecutive,
	// as when two readers see two writes in different orders. It may be missed if
	// there are cycles with a single anti-dependency.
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

func (p Phenomenon) String() string { return phenomenonNames[p] }

// An Anomaly is an occurrence of a phenomenon, with the transactions involved.
type Anomaly struct {
	Phenomenon Phenomenon

	// Predicate: one of the cycle's anti-dependencies comes from a scan that missed
	// a key. A level allows such a cycle if it forbids only those on single keys.
	Predicate bool
	// RealTime: the cycle needs a real-time edge, so only the strict forms of
	// levels forbid it.
	RealTime bool
	// Session: the cycle needs a process-order edge, so only the strong-session and
	// strict forms of levels forbid it.
	Session bool

	// Level is the lowest level that any of the transactions requested.
	Level Level

	// Count is the number of occurrences. For cycles it counts strongly connected
	// components, so it is a lower bound.
	Count int

	// Txns holds the distinct indices of the transactions in one occurrence, in
	// cycle order if it is a cycle.
	Txns []int
	// Cycle holds the dependency from each of Txns to the next, wrapping around at
	// the end. It is nil if the phenomenon is not a cycle.
	Cycle []Dependency
	// Because explains the anomaly, one sentence per entry. If the cycle depends on
	// version orders that the checker inferred, further entries explain each inference.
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

// A Dependency is the reason why one transaction precedes another in every
// serial order that explains the history.
type Dependency struct {
	Why EdgeKind
	// Key is an index into History.Keys. It is unused for RealTime.
	Key uint32
	// Before is the version of Key that the earlier transaction wrote, and After is the
	// version that the later one wrote. For an anti-dependency, Before is instead the
	// version that the earlier transaction read. For WriteRead, After is the version
	// that the later transaction read, which equals Before.
	Before, After int64
	Text          string // the explanation
}

// An EdgeKind is a kind of [Dependency].
type EdgeKind uint8

const (
	WriteWrite    EdgeKind = iota // the next transaction overwrote this one's write
	WriteRead                     // the next transaction read this one's write
	ReadWrite                     // the next transaction overwrote the version that this one read: an anti-dependency
	PredicateRead                 // the next transaction wrote a key that this one's scan did not find
	RealTime                      // this transaction completed before the next was invoked
	ProcessOrder                  // one process ran this transaction before the next
	follows                       // out of a node that stands between transactions

	numEdgeKinds
)

var edgeNames = [numEdgeKinds]string{"ww", "wr", "rw", "rw (predicate)", "real time", "process order", "follows"}

func (k EdgeKind) String() string { return edgeNames[k] }

// anti reports whether k is an anti-dependency.
func (k EdgeKind) anti() bool { return k == ReadWrite || k == PredicateRead }
