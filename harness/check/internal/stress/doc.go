// Package stress runs concurrent workloads on a snapshot manager with real
// threads, records the calls, and checks every result.
//
// A stress test is a series of short recordings, each of one load on a new
// manager. A load is a workload of package workload, a recorded trace, or one of
// [Scripts], which are designed to expose bugs. A [Mode] says how the workers run:
// pinned to CPUs or not, one per CPU or more, and with the Go GC idle or busy.
//
// A recording consists of windows of a few milliseconds. Between windows all
// workers pause and hand over their logs, which keeps the logs small.
// Transactions, guards and snapshots stay open across pauses. Each recording is
// checked as a whole before the next begins.
//
// [Coverage] reports how many operations overlapped, and of which kinds. If almost
// none did, the test is reported as inconclusive.
package stress
