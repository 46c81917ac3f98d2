package core

// A GuardLister tells a store the CSN of every guard, so that the vacuum can remove the versions between two guards.
// It is a [Sequencer], or a [SessionManager] that writes back the CSN of each commit as its stamp.
//
// For example, a reader at CSN 10 stays open while a row is replaced at 12, 15 and 18. The horizon keeps all four
// versions. If the list has only 10, and from is 20, no guard can see the versions of 12 and 15.
//
// No method changes what any other call may return.
type GuardLister interface {
	// GuardCSNs returns a new slice, in any order and possibly with duplicates. Every protected snapshot (see
	// Retainer.OldestRequired), and every later one, has a CSN that is in the slice or is at least from. A manager notes
	// only the first Snapshot of a transaction, so the second result is at most that CSN. Like OldestCSN of a Sequencer,
	// it ignores pins and transactions without a snapshot, and RetainSnapshot may later register another snapshot.
	//
	// If no other call is running, from is at least the CSN of every commit that precedes the Snapshot calls of all active
	// transactions. Each listed CSN then includes the same commits as a protected snapshot, or all commits. A [Lagger] is
	// exempt from these two rules.
	GuardCSNs() (csns []uint64, from uint64)

	// Lists reports whether outer is the receiver itself. A type that embeds a GuardLister may have guards of its
	// own, which the inherited list would lack. [GuardListerOf] therefore ignores such a type.
	Lists(outer GuardLister) bool
}

// GuardListerOf returns m, or the design of a [SessionsOnly], if that is a GuardLister in its own right. Otherwise
// it returns nil.
func GuardListerOf(m Manager) GuardLister {
	var l GuardLister
	if only, ok := AsSessionsOnly(m); ok {
		l, _ = only.Design.(GuardLister)
	} else if SequencerOf(m) != nil {
		l, _ = m.(GuardLister)
	}
	if l == nil || !l.Lists(l) {
		return nil
	}
	return l
}
