// Package history represents the calls that threads made to a snapshot manager:
// one [Op] per call, with timestamps taken before the call and after the
// return. Package record produces histories and package check checks them.
// Small ones can be written by hand.
//
// # Timestamps
//
// An operation precedes another in real time if its Return is smaller than the
// other's Call. Otherwise they overlap, even if the timestamps are equal.
// Timestamps are nanoseconds or counter steps (see [Header]). If the clocks of
// different CPUs disagree, the recorder moves each Call earlier and each Return
// later by up to Skew, so that recorded precedence is always true. One worker's
// operations are ordered by their position in the history, regardless of
// timestamps.
//
// # Text
//
// A history can be written by hand, one operation a line:
//
//	xidlab history 1
//	manager epoch
//	xids ordered
//	stamps ns
//
//	# worker, call, return, and what it was
//	0 10 20 Begin() = 1
//	1 15 40 Snapshot(0) = s1 bound 2 hides {1}
//	0 50 - Commit(1)
//
// The first line is fixed. The lines "manager NAME", "xids ordered" or "xids
// unordered", "stamps ns" or "stamps steps", and "skew N" follow in any order;
// only xids is required. A return of "-" is a call that never returned; it has
// no result. The lines are in the order of the calls. All kinds are listed in
// [Kind]; testdata/every.txt shows each of them.
//
// # Binary form
//
// The binary form of [Writer] and [Reader] takes about a tenth of the space. It
// consists of checksummed blocks, so a history larger than memory can be
// streamed and corruption can be located.
package history
