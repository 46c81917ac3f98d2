// Package instrument rewrites packages for the model checker or for the simulated machine.
//
// The rewritten files import xidlab/sim/sync in place of sync, report plain memory accesses to
// xidlab/sim/hook, and get repeatable map orders and random numbers from that package. For the
// model checker it also has their goroutines, channels and clocks. Every
// statement keeps its line number. Code whose execution cannot be controlled in this way is
// rejected with a [Refusal].
//
// # What the model checker does with your code
//
//   - It can switch threads at each operation of sync and sync/atomic. A misuse panics as in Go.
//   - It looks for data races on plain variables, fields, slices and maps.
//   - It resets the package-level variables that the code uses, and all that they reach, before each execution.
//   - It treats each goroutine as one more thread, and tries each ready case of a select. A manager may start 12
//     goroutines beside a program of two threads, and 8 beside one of four.
//   - In each execution, one timer may expire early, at any point. After a timeout of a second or more, the code may
//     panic, call log.Fatal or t.Error, return an error of its own, or leave Commit without apply. Its other results
//     must be right.
//   - Otherwise log.Fatal, t.Fatal, t.Error, runtime.Goexit, and os.Exit in a library fail the execution as a panic
//     does.
//   - It iterates over maps in ascending and in descending order, and tries a few fixed values for each random number.
//   - It pauses a loop that only polls one atomic variable or lock, until that value changes.
//   - If an operation yields or sleeps three times, it assumes that the operation is spinning, and runs the other
//     threads first. As with timers and random numbers, the search is then not exhaustive.
//   - runtime.NumCPU and GOMAXPROCS return 2.
//
// It refuses a statement only when a search reaches it, so a package may import its engine's log. In the user's own
// module, it refuses cgo, assembly and the initializers of package-level variables before any search. Code that runs
// while the packages are initialized is not refused. If it stores an open file in an io.Writer, the searches write to
// that file.
//
// # Blind spots
//
// docs/verification.md has the main ones. The others are:
//
//   - A batch is recognized by a comparison of its length with a constant, a capacity or a name such as maxBatch.
//     So the verdict does not name an unfilled batch behind a test such as n%64 == 0.
//   - Functions of slices and sort count as reading the whole slice.
//   - An execution that the search breaks off ends its goroutines without Close.
//   - A library older than Go 1.22 gets a new loop variable in each iteration, which hides bugs in
//     their capture, and breaks code that relies on one variable.
//   - A value receiver that an embedded field promotes is copied without a check.
//   - Where Go leaves the order open, a variable may be read before a call that the compiler would
//     run first: v := m.set[f()] uses the old map if f replaces it.
//   - It misses the accesses of a conversion from a slice, and of an append to the result of a
//     call.
//   - Each thread iterates over all maps in one of two orders, and skips NaN keys and entries added
//     to a plain map meanwhile.
//   - Package-level state that code reaches only through a closure or an unsafe.Pointer is not restored.
//     Interference between two managers is not tested.
//   - After a timeout, a failed assertion looks like a watchdog's panic.
//   - A copy of a held lock is unlocked; go vet finds those.
package instrument
