package calllog

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// A Promise is a rule of timestamp.Engine or xids.Engine. The gravest come first.
type Promise uint8

const (
	KeepsOpenReader   Promise = iota // Discardable is not above an open reader
	KeepsLaterReader                 // nor above a later one
	ListsOpenReader                  // the list covers each open reader
	ListsLaterReader                 // and each later one
	SeesReturned                     // a reader sees each commit that has returned
	SeesOnlyApplied                  // and none whose apply has not returned
	SeesOnlyCalled                   // and none that was not called yet
	ReadsAscend                      // a reader sees all that an earlier one saw
	KeepsActive                      // Horizon is not above an active or a later xid
	NewXid                           // Begin returns each xid once
	HidesAborted                     // no snapshot sees an abort that the engine must remember
	OneOrder                         // all snapshots agree on the order of the commits
	CommitsAscend                    // a commit's timestamp is not below that of an earlier commit
	Protocol                         // Commit calls apply once, and timestamps are in range
	Returns                          // no call panics or blocks
	NewList                          // the engine does not change a list that it has returned
	ListsNoEnded                     // an exact list has no reader that has ended
	ListReachesLatest                // an exact list reaches the latest commit
	ReachesLatest                    // an exact Discardable reaches the latest commit
	Advances                         // Discardable follows the readers
)

// OnlyLag reports whether a declared lag could excuse a failure of p.
func (p Promise) OnlyLag() bool { return p >= ListsNoEnded }

// A Failure is a broken promise.
type Failure struct {
	Promise Promise
	Style   Style
	Got     uint64   // the timestamp or the horizon that the blamed call has given
	Other   uint64   // the timestamp or the xid that contradicts it
	List    []uint64 // what ListReaders has returned beside Got
	Further int      // for Advances, the calls during which Discardable stayed behind
	Text    string   // for Protocol and Returns; any lines after the first are frames

	Returned bool // for Protocol: the engine's method has returned, although the log's call has not

	// Calls show the failure, and the first is the blamed one. Any after the second give context. There may be none.
	Calls []Call
}

// Compare puts the graver failure first. All failures that give a reader wrong rows are equally grave.
func Compare(a, b *Failure) int {
	return cmp.Or(cmp.Compare(max(a.Promise, CommitsAscend), max(b.Promise, CommitsAscend)), b.Further-a.Further)
}

// String says which promise broke, and what that would do to a store.
func (f *Failure) String() string {
	if f.Style != Timestamps {
		further := format.Plural(f.Further, "call")
		return fmt.Sprintf(xidWords[f.Promise].sentence, horizonText(f.Got), f.Other, f.Got, further)
	}
	got, list := timestampText(f.Got), listText(f.List, f.Got)
	const removed, kept = "Its rows could be removed.", "Old rows would be kept."
	say := fmt.Sprintf
	switch f.Promise {
	case KeepsOpenReader:
		return say("Discardable() returned %s, but a reader at timestamp %d is open. %s", got, f.Other, removed)
	case KeepsLaterReader:
		return say("Discardable() returned %s, but a reader then got timestamp %d. %s", got, f.Other, removed)
	case ListsOpenReader:
		return say("ListReaders() returned %s without the open reader at %d. %s", list, f.Other, removed)
	case ListsLaterReader:
		return say("ListReaders() returned %s, but a reader then got timestamp %d. %s", list, f.Other, removed)
	case SeesReturned:
		return say("StartRead() returned %s after the Commit at %d had returned. The reader misses that commit.",
			got, f.Other)
	case SeesOnlyApplied:
		return say("StartRead() returned %s before apply(%d) had returned. The reader could see half a commit.",
			got, f.Other)
	case SeesOnlyCalled:
		return say("Commit called apply(%s), but a reader already had timestamp %d. That reader's rows change.",
			got, f.Other)
	case ReadsAscend:
		return say("StartRead() returned %s after another had returned %d. The later reader misses a commit.",
			got, f.Other)
	case CommitsAscend:
		return say("Commit called apply(%s) after the Commit at %d had returned. The newer rows look older.",
			got, f.Other)
	case NewList:
		return say("ListReaders() returned %s, and the slice changed later. Return a new slice each time.", list)
	case ListsNoEnded:
		return say("ListReaders() returned %s, but no reader at timestamp %d is open. %s", list, f.Other, kept)
	case ListReachesLatest:
		return say("ListReaders() returned %s, but the Commit at %d has returned. %s", list, f.Other, kept)
	case ReachesLatest:
		return say("Discardable() returned %s, but the Commit at %d has returned and no reader is open. %s",
			got, f.Other, kept)
	case Advances:
		return say("Discardable() is still %s after %s, but no reader is older than timestamp %d. %s",
			got, format.Plural(f.Further, "further call"), f.Other, kept)
	}
	return f.Text
}

// Hint names the usual causes, or is "".
func (f *Failure) Hint() string {
	if f.Style != Timestamps {
		return xidWords[f.Promise].hint
	}
	if f.Promise == ReachesLatest || f.Promise == Advances {
		return "Look for a reader that is still counted, a commit that was not published, or a stale cache. " +
			"If the engine has no vacuum, delete Discardable."
	}
	return ""
}

// Involves reports whether c is one of the calls that show the failure.
func (f *Failure) Involves(c Call) bool { return slices.Contains(f.Calls, c) }

// Blames reports whether c is one of the two calls that contradict each other.
func (f *Failure) Blames(c Call) bool { return slices.Contains(f.Calls[:min(len(f.Calls), 2)], c) }

// End returns the time by which the calls have shown the failure. It is Never if one of them has panicked or blocked.
func (f *Failure) End() (end int64) {
	if f.Promise == Protocol || f.Promise == Returns {
		return Never
	}
	for _, c := range f.Calls {
		if c.Returned != Never && (c.Method != Commit && c.Method != Abort || f.Promise == SeesReturned ||
			f.Promise.OnlyLag()) {
			end = max(end, c.Returned)
		} else if c.Applied != Never {
			end = max(end, c.Applied)
		}
	}
	return end
}
