package isolation

import "fmt"

// A Level is an isolation level: a promise that some phenomena do not happen. The
// zero Level promises least.
type Level uint8

const (
	ReadCommitted     Level = iota // Adya's PL-2
	RepeatableRead                 // Adya's PL-2.99: serializable but for phantoms
	SnapshotIsolation              // Adya's PL-SI: each reads of one instant, and the first committer wins
	Serializable                   // Adya's PL-3

	numLevels
)

var levelNames = [numLevels]string{"read-committed", "repeatable-read", "snapshot-isolation", "serializable"}

func (l Level) String() string {
	if l < numLevels {
		return levelNames[l]
	}
	return fmt.Sprintf("Level(%d)", uint8(l))
}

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

// Forbids reports whether l forbids the anomaly, whatever level its transactions
// asked for. Strict levels forbid also what contradicts real time: that a
// transaction which began after another had completed does not see it as past.
//
// The order of two writes tells real time apart at every level. Strict snapshot
// isolation is the one whose snapshots are of the instant of the begin.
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

// Levels are all of them, the weakest first, but that neither of RepeatableRead and
// SnapshotIsolation is weaker than the other.
var Levels = [...]Level{ReadCommitted, RepeatableRead, SnapshotIsolation, Serializable}
