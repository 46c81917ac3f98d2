// Package explore is a stateless model checker. It runs small programs on a snapshot
// manager in every interleaving that package sched finds, and checks each execution
// against the sequential specification.
//
// [Run] takes a [Program], a constructor and a [Config], and returns a [Result] with the first violation. Package
// search runs many programs on many variants within a budget, and returns the verdict of xbench explore. Read run.go
// first.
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
// A manager with only sessions also runs a translation of each program, named NAME-in-sessions. A call without a
// counterpart, such as Pin, is left out. After each execution, its sessions are closed, and its horizon must catch up.
// That check is skipped if a lagging horizon needs over eight transactions.
//
// A counterexample writes a snapshot as "{1} below 3" if it sees the commit of xid 1, and no xid from 3 on. The
// contents are read only in the end, so a failure can blame a snapshot that was right when it was taken. A manager's
// goroutines get the letters after those of the program's threads.
//
// # Builds
//
// Without the sim tag the variants make no accesses that can be scheduled, and a
// search ends with [ErrInvisible]. Managers made of the types of xidlab/sim/sync are
// explored in every build, but only xbench explore -with checks their plain memory
// for data races.
//
// In a normal build, the types of internal/sync are aliases of the standard ones, and a test
// compares the machine code. Each wrapper package has an uncalled function that uses every method;
// without it the compiler would not inline them.
//
// # Blind spots
//
// docs/verification.md has the main ones. The others are:
//
//   - The sim build has 2 initial guard slots and a clock period of 2, instead of 16. It reduces a built-in variant's
//     parameters to 16, replaces the choice of a cursor or shard, and lacks the wait of colliding scans.
//   - In a built-in manager, it finds data races only on the fields of type sync.Cell. go test -race covers the others.
//   - Each search of the progress check ends after 3000 executions of up to 1000 steps, so it can miss a rare wait.
//   - The starvation check runs one schedule, and assumes that locks are granted in turn. It counts atomic and lock
//     operations, so it underestimates a retry that copies a large array.
//   - Without -with, a standard lock or atomic in a closure or package-level variable is noticed
//     only if it changes a reordered execution or blocks the scheduler. In the second case
//     explore.Run hangs.
//   - The store buffer models amd64, not the compiler. The tests in
//     internal/test/integration/compiled check the machine code of the built-in variants.
//   - The counter model has one skew, and each thread leads or lags throughout an execution. A wait
//     is a single step, so other threads' readings do not interleave with it. Readings never move
//     across loads, jump or stop. Only real threads run the fences, the start-up check and the
//     clock with skew 0.
//   - A failed TryLock counts as a barrier, although it may be only a load.
//   - A loop that reads the same values eight times is suspended. It might have exited later, so
//     the search counts as incomplete.
//   - core.Explainer counters are not scheduling points. No behaviour may depend on them.
//   - Begin may reserve any number of xids. So the bound after ObserveCommitted(x) is held to x+1
//     only where no allocation explains more. The history checker shares this limit.
//   - VisibleBatch gets one row at a time, as in the stress scripts. Only the conformance suite
//     checks longer pages.
package explore
