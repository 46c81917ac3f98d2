package isolation

// A Level is an isolation level, defined by the phenomena that it forbids. The
// zero Level is the weakest.
type Level uint8

const (
	ReadCommitted     Level = iota // Adya's PL-2
	RepeatableRead                 // Adya's PL-2.99: serializable except for phantoms
	SnapshotIsolation              // Adya's PL-SI: reads use one snapshot, and the first committer wins
	Serializable                   // Adya's PL-3

	numLevels
)

var levelNames = [numLevels]string{"read-committed", "repeatable-read", "snapshot-isolation", "serializable"}

func (l Level) String() string { return levelNames[l] }

// forbids is the table of the levels: of each phenomenon, which forbid it for
// single keys, and which where predicates take part, too.
var forbids = [numPhenomena]struct{ item, predicate levels }{
	Garbage:           {all, all},
	Duplicate:         {all, all},
	IncompatibleOrder: {all, all},
	Internal:          {all, all},
	G1a:               {all, all},
	G1b:               {all, all},
	G0:                {all, all},
	G1c:               {all, all},
	LostUpdate:        {rr | si | sr, rr | si | sr},
	GSingle:           {rr | si | sr, si | sr},
	LongFork:          {rr | si | sr, si | sr},
	G2:                {rr | sr, sr},
}

// levels is a set of them.
type levels uint8

const (
	rc levels = 1 << iota
	rr
	si
	sr
	all = rc | rr | si | sr
)

// Forbids reports whether l forbids the anomaly, regardless of the requested
// levels. The strict form of a level also forbids violations of real-time order,
// in which a transaction is ordered before one that completed before it began.
//
// Even at the weakest level, the strict form forbids two writes whose version order
// contradicts real time. Strict snapshot isolation takes each snapshot at the
// transaction's begin.
func (l Level) Forbids(a *Anomaly, strict bool) bool {
	if a.RealTime && !strict {
		return false
	}
	if a.Session && !strict {
		return false
	}
	f := forbids[a.Phenomenon]
	set := f.item
	if a.Predicate {
		set = f.predicate
	}
	return set&(1<<l) != 0
}

// Levels lists all levels, weakest first. RepeatableRead and SnapshotIsolation are
// incomparable.
var Levels = [...]Level{ReadCommitted, RepeatableRead, SnapshotIsolation, Serializable}
