package core

// A Sequencer is a [Retainer] or a [SessionManager] that tells a store its commit sequence numbers (CSNs). The
// CSN of a snapshot is the instant in [Snapshot.Parts].
//
// For example, xid 7 replaces a row and commits at CSN 20. The store notes 20 beside the xid in the new version.
// A reader at 19 or 21 then compares two numbers, and needs no lookup. Once OldestCSN reaches 20, the vacuum may
// remove the old version, even if xid 5 still holds the horizon back. The note is only a hint: the xid stays valid.
//
// No method changes what any other call may return.
type Sequencer interface {
	// CommitCSN returns the CSN at which x has committed. A guard that x does not own includes x exactly if the
	// guard's CSN is at least that. The result is 0 if x has not committed, or if the manager no longer knows the CSN.
	//
	// s is the caller's session, or nil. A manager may know only the CSN of that session's latest Commit.
	CommitCSN(s Session, x Xid) uint64

	// OldestCSN returns at most the CSN of every protected snapshot (see Retainer.OldestRequired), and of every later one.
	// If there are none and no other call is running, it returns at least the CSN of every commit, except in a [Lagger].
	//
	// It ignores pins and transactions without a snapshot. RetainSnapshot may later register an older snapshot. A store
	// that has vacuumed by this CSN must refuse such a snapshot itself.
	OldestCSN() uint64

	// Sequences reports whether outer is the receiver itself. A type that embeds a Sequencer inherits its methods,
	// which would bypass the snapshots and the horizon of that type. [SequencerOf] therefore ignores such a type.
	Sequences(outer Sequencer) bool
}

// SequencerOf returns m, or the design of a [SessionsOnly], if that is a Sequencer in its own right. Otherwise
// it returns nil.
func SequencerOf(m Manager) Sequencer {
	var q Sequencer
	if only, ok := AsSessionsOnly(m); ok {
		q, _ = only.Design.(Sequencer)
	} else if _, ok := m.(Retainer); ok {
		q, _ = m.(Sequencer)
	}
	if q == nil || !q.Sequences(q) {
		return nil
	}
	return q
}
