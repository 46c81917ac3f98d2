// Package compiled tests the machine code of the ordinary build for linux/amd64. The model checker and the race
// detector compile other code, so they cannot see a store that the compiler has deleted or moved.
//
// TestPlainStores compares the machine code of each caller of atomic.StorePlain with its source.
//
// TestPaused stops a call of a manager before and after each instruction that writes shared memory, as a debugger
// would. Other threads use the manager meanwhile, and the history checker judges all answers. For example, a Commit of
// sharded stores an odd version, a new base and an even version. Suppose that the first store is missing, and the
// thread stops after the second. A snapshot that reads the shard then sees the commit. A later one finds the old
// version, reuses a cached view, and does not see the commit. The checker reports that order of snapshots.
//
// Each execution has one pause, and the paused thread's stores are all visible during it. Several pauses, a pause
// between two loads, and delayed stores are left to the model checker. A call of the Go runtime, such as a copy, counts
// as one instruction that has no stops. The Go GC is off during an execution, so its write barriers do not run. A call
// that hangs ends in the timeout of go test. A call's path can depend on its CPU, so the test misses a few stops, and
// logs their number.
package compiled
