package sizes

// Thresholds are the counts at which a manager takes another path. They affect only time and memory.
type Thresholds struct {
	Budget      int    // the work of a compaction on the older segments, and again on the newest, in words read
	SweepBudget int    // the same for its sweep
	Rules       int    // with more rules, a deferred prune compacts the log, and a scan checks aborts one by one
	Window      int    // a scan for aborts reads this many xids at a time; a power of two, at most 64
	ShortScan   int    // a scan reads so many words in a short loop, before it sets up the general one
	Gaps        uint64 // replay compacts the log after so many new gaps
	Step        int    // replay commits up to so many xids one by one, and more as a gap; at most 16
	Long        int    // compaction moves the words of at most so many open transactions out of an array
	MostLong    int    // it moves no more once the directory lists so many, because each compaction reads them all
	Spares      int    // the most arrays that wait for reuse
	ShrinkAfter int64  // slots that scans read before a mostly free guard table shrinks; a short lull does not suffice

	SharedBlocks int // blocks' worth of xids that a session takes from the shared cursors before it gets its own block
}

// SmallSegment is the largest segment size that selects small thresholds. With them, a test of a few
// operations reaches every path.
const SmallSegment = 4

// For returns the thresholds for segments of this many xids.
//
// Lookups are fastest in an array, so a segment keeps it while that costs each open transaction under 2 KiB.
//
// The budget is enough to rewrite three arrays, so compaction outruns allocation. But a compaction must end well within
// a scheduler time slice, or every thread that adds a segment would start the same work and be preempted in it.
func For(segment int) Thresholds {
	if segment <= SmallSegment {
		return Thresholds{Budget: 2048, SweepBudget: 192, Rules: 2, Window: 4, Gaps: 2, Spares: 2, SharedBlocks: 1,
			ShortScan: 4, Step: 2, Long: 1, MostLong: 2}
	}
	budget := max(1<<17, 32*segment)
	return Thresholds{Budget: budget, SweepBudget: budget, Rules: 16, Window: min(64, segment/2), Gaps: 16, Spares: 8, ShrinkAfter: ShrinkAfter, SharedBlocks: 16,
		ShortScan: min(256, segment/2), Step: min(16, segment/2), Long: max(1, segment/256), MostLong: 1 << 14}
}
