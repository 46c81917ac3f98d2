// Package explore is a stateless model checker. It runs small programs on a snapshot
// manager in every interleaving that package sched finds, and checks each execution
// against the sequential specification.
//
// # What is checked
//
// A [Program] is a text such as
//
//	x=Begin; Commit(x) || s=Snapshot Includes(s, x)
//
// After the program's threads have ended, the model checker queries the manager's
// whole state, releases the guards, and queries it again. The execution must be
// linearizable (Herlihy and Wing 1990): all results must match core/spec, with every
// operation taking effect at one instant between its call and its return.
// AllocateCommitted has two instants, one to begin and one to commit. Where the
// contract leaves a choice (which xids are reserved, which of several errors is
// returned, when a snapshot is too old, how far a horizon lags under concurrency),
// the specification follows any valid choice of the manager.
//
// One execution represents all interleavings with the same order of dependent memory
// accesses. These interleavings may order calls and returns differently. The check
// fails if any one of those orders has no linearization.
//
// A program may name an xid that no call returns. A manager that allocates in blocks
// may reserve and discard such an xid without any call showing it. A thread may also
// guess the xid of a running AllocateCommitted and finish it first. The checker
// therefore leaves the state of such an xid open until a result determines it.
//
// # Builds
//
// Without the sim tag the variants make no accesses that can be scheduled, and a
// search ends with [ErrInvisible]. Managers made of the types of xidlab/sim/sync are
// explored in every build, but only xbench explore -with checks their plain memory
// for data races.
package explore
