// Package linear decides whether a recorded history of a snapshot manager is
// linearizable with respect to the contract of package core: whether each operation
// can have taken effect at one instant between its call and its return, so that all
// results are correct.
//
// # Algorithm
//
// General linearizability checkers search over orders, in time exponential in the
// number of operations that overlap or never return. Here almost every result fixes
// the order of two events. If a snapshot includes x, then x committed before it;
// otherwise x committed after it. If OldestActive returns x, then x began before the
// call and finished after it, and every older transaction finished before it. These
// constraints and real-time order form a graph, and the history is valid exactly if
// the graph has no cycle. A cycle is the counterexample. Consecutive edges of a
// transitive order, such as real time, can be merged, so the cycle usually has only 2
// to 4 operations. A result of "not active" may need a few more, to show that the
// transaction had begun.
//
// Snapshots that record their full set of invisible xids are not compared with every
// transaction. Their sets of finished transactions must be nested, so the checker
// sorts them by size, compares neighbours, and places each commit or abort between two
// neighbours. It treats checkpoints and observations of the allocator's bound in the
// same way.
//
// A snapshot with an owner counts as a guard that the owner's commit or abort releases,
// except that it defers no prune.
//
// Three results are disjunctions: that a transaction is not active (not begun, or
// finished), that none is active, and which one is the oldest. The checker resolves
// them while it builds an order, again without a search. A call that never returned
// simply has no upper time limit.
//
// Time and memory are O(n log n) plus the sizes of the recorded sets.
//
// # Coverage
//
// For ordered managers whose xids are finished only by callers that received them, the
// check is exact for: Begin, AllocateCommitted (a begin and a commit in one call; its
// xid may have been reserved earlier), Commit, Rollback and CommitGroup with all their
// errors, Snapshot and Retain with their owners and with full invisible sets or probes
// or both, successful RetainSnapshot, Release, Lookup, Status, IsActive, OldestActive,
// PeekNext, CheckpointExcluded, CheckpointProjection, OldestRequired without pins (if
// guards record their full invisible sets), and ReservesUniqueKey if the deleter is
// not the caller's own. For unordered managers the same holds, except for guards and
// horizons. Tests compare the checker with porcupine on millions of small histories of
// these operations.
//
// If a result allows several orders and the chosen order does not explain it, it is
// accepted and counted in Verdict.Undecided. This is rare: it needs an unordered
// manager, or a call that saw the xid of a running AllocateCommitted as active.
//
// The rest is checked by necessary conditions, which give no false positives but can
// miss violations:
//   - OldestRequired and cutoffs: a horizon that moves backwards is detected. A
//     horizon that is merely too low is not reported, because concurrent calls may
//     cause that.
//   - Horizons with pins must not exceed an xid that was pinned throughout the call,
//     and may move backwards only if an xid that old was pinned meanwhile. For
//     unordered managers they must not exceed an xid that was certainly active, or
//     invisible to a guard that was certainly live. One in a few thousand small random
//     violations is missed.
//   - PruneAborted: an aborted xid counts as committed from a single instant, after
//     the prune's call and after the guards and pins that certainly deferred it. The
//     count must not exceed the number of aborts. The checker does not require a prune
//     to take effect promptly.
//   - ObserveCommitted: a replayed xid and its gap count as committed from an instant
//     after the first call that can have covered it. If a call certainly moved the
//     bound, no higher xid is allocated until a Begin, an AllocateCommitted or a
//     higher ObserveCommitted is called. In an ordered manager, a replayed xid commits when
//     the bound passes it, unless an AllocateCommitted can have reserved it.
//   - ErrTooOld is accepted if a transaction may have finished or been pruned since
//     the snapshot, and no single guard or owner protects it throughout the call. In an unordered manager,
//     discarding a reserved xid counts as a finish. The checker assumes such a discard
//     unless a later snapshot, checkpoint or PeekNext records a bound, and completed calls
//     hand out every xid below that bound. So after one unused xid, it accepts ErrTooOld
//     without a reason.
//   - In an unordered manager, an xid that was never handed out may count as committed
//     once the bound is above it, as a discarded reserved xid. The checker assumes
//     that ordered managers do not discard xids.
//   - ReservesUniqueKey is checked only in part if the deleter is the caller's own
//     and aborted, or if an xid may have been pruned.
//   - PinCount and OldestPinned must be consistent with the Pin and Unpin calls that
//     have certainly or possibly taken effect.
//   - An xid that no completed call handed out is checked only in part if several
//     calls that never returned could have allocated it.
//
// The checker trusts a recorded invisible set. An xid below the bound and not in the
// set has finished, or is never returned by Begin (AllocateCommitted may return it,
// because xids reserved for it need not be listed). An xid in the set has not
// finished, and may be only reserved.
package linear
