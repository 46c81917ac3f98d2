// Package epoch is a lock-free snapshot manager whose snapshots are one number.
//
// A commit clock numbers finishes and snapshots; an outcome log maps every xid
// to one word that says what became of it, and at which number. A snapshot at
// number S includes exactly the commits numbered S or less, so taking one
// copies nothing, allocates nothing and costs the same however many
// transactions are active. Xids come from blocks, selected by a stack hash; with
// blocks of one the allocator is a fetch-add, and xids are ordered in real time.
// The clock is a shared counter or, as an option, the processor's (see Clock).
// docs/epoch.md explains the ideas one after the other, with figures.
//
// The clock is the epoch of epoch-based reclamation (Fraser 2004): a guard
// announces its number in a slot of its own, and a segment of the log whose numbers
// no announced one can tell apart collapses to a bit for each xid, or to nothing.
// Its memory is used again at once (Recycle): the clock's numbers are what keeps
// the words of one life apart from those of the next, and makes a grace period
// needless. Or it is left to Go's collector (Collect): a snapshot holds the
// directory of its instant, so whatever it can still ask about stays reachable.
//
// # Invariants
//
// The code cites these by number.
//
//	I1  A word leaves "in progress" once, by a compare-and-swap from exactly
//	    the word whose bound was loaded before the number was drawn. So the
//	    number of a finish is larger than the number of every reader who has
//	    answered "not yet" from that word (push).
//	I2  The bound of an in-progress word never falls.
//	I3  A number drawn after a snapshot at S was captured is larger than S; a
//	    snapshot captured after a number was drawn is at least that number.
//	I4  Begin returns only when the segment of its xid is in the directory.
//	    So an xid below the allocator's bound without a segment, beyond the
//	    directory's end, belongs to a Begin that has not returned.
//	I5  The bound, the directory and the number of a snapshot were current at
//	    one instant: bound and directory are read before and after the number.
//	I6  Below a directory's settled mark everything is committed, at a number
//	    that every snapshot with this directory has reached.
//	I7  A guard's slot is claimed before its snapshot is captured; a vacuum reads
//	    the clock before the slots. It pushes a claim, and a Retain that was
//	    pushed captures again. So no horizon passes a guard. See slot.
//	I8  The published horizon never falls. A retained snapshot is checked
//	    against it by a compare-and-swap, so that a collector that did not see
//	    the slot has to start over.
//	I9  An observed gap is in the directory before the allocator jumps over it,
//	    and has its number before a snapshot whose bound lies above it returns.
//	    That it has jumped is told by a bit of next, not by the bound: begins
//	    may have walked past the gap instead.
//	I10 Aborts are forgotten at one CSN. The prune's rules enter the directory
//	    first, then it obtains the CSN, and readers of a covered abort push the
//	    prune as they would a transaction in progress. A prune at whose CSN a
//	    guard may have lived tries again. A rule stays until a sweep has
//	    rewritten what it covers.
//	I11 Of a block the first xid belongs to whoever allocates it, and is active
//	    from then on. Every other xid is reserved until one compare-and-swap of
//	    its word makes it begun, committed or sealed. See block.go.
//	I12 A word that was a link to a group and is given back has a bound that it
//	    never had before. So no link to a group is made after the group's end.
//	I13 No word that can still change is the same in two lives of an array. A
//	    header of the former life is marked after the directory has been
//	    replaced, and before the array is filled. See segment.
//	I14 What has collapsed, and is in no frame, was decided at numbers that
//	    every guard has reached, and every snapshot with a directory in which
//	    it has. RetainSnapshot refuses an older snapshot, and otherwise replaces
//	    the directory, so that a compaction that missed it looks again.
//	I15 Every guard of Retain below the CSN of a listing has an entry in it, and
//	    every guard of RetainSnapshot has one in the heap. See guardIndex.
//	I16 Everything below the low mark was seen committed before the mark was
//	    stored, and a snapshot loads the mark before the clock.
//	I17 With the hardware clock, a CSN may be older than the load that I1 names.
//	    It is still above the bound that it replaces, and not below a CSN that
//	    the same call has obtained. See overtake and sealRun.
//	I18 A compaction is installed only if no other was since it loaded its
//	    directory. Before that it changes no answer and excludes no thread.
//	I19 A deferred prune is proposed by a compare-and-swap of the directory from
//	    which it took its deferrals and pins. A Pin, an Unpin, a grant and a new
//	    deferral replace a directory in which none is pending. See deferral.
//
// # What waits for what
//
// Begin, Commit, Rollback, CommitGroup, AllocateCommitted, Snapshot, Includes,
// Status, OldestActive, OldestRequired, Retain, PinCount and checkpoints never wait.
// A retry is always paid for by somebody else's progress: of Commit and Rollback
// by a reader's push, of Snapshot by a Begin or a new directory, of Retain also by a
// vacuum's push. Whoever cannot
// go on without the end of a group brings it about. The rare
// operations (Pin, Unpin, PruneAborted, ObserveCommitted, RetainSnapshot) take
// turns under one mutex. Release waits for it only to throttle guards, after its
// own has ended (see deferPrune). Compaction and horizons never need it, so a thread
// that stalls anywhere stops neither: docs/epoch.md has the memory bound.
package epoch
