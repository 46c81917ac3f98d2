// Package xidtest runs the checks of xbench on your engine, in your own go test:
//
//	func TestEngine(t *testing.T)    { xidtest.Check(t, newEngine) }
//	func TestSchedules(t *testing.T) { xidtest.Explore(t, newEngine) }
//
// Each call of newEngine must return a new engine. Its type E may be unexported, or be declared in a test file. It
// needs the methods of an [xids.Engine], a [timestamp.Engine], a [core.SessionManager] or a [core.Manager].
//
// Counts limit the work, and -short lowers them. With -v, a test that passes says what it has not checked.
//
// Both functions start the test again in other processes, which end within the call. So TestMain and the test run
// several times up to that call, but only once beyond it.
//
// # Work
//
//	                                             usual   -short
//	recordings of the stress workloads           16      8
//	commits in each phase of the scale check     70,000  5,000
//	executions in each search of a program       1,000   25
//	progress check                               yes     no
//
// The recordings have 2 or 8 threads, or up to 128 for a [core.Manager]. In some, the threads take turns at every call,
// so calls overlap on one CPU too. Only two waits end by time: that for a lagging horizon, and that for a call which
// the engine holds back in the scale check. If Explore cannot complete a program, it searches with at most one, two and
// three preemptions. If a saved schedule no longer fails, its program gets up to 200,000 executions. Check keeps the
// history of a failure only with go test -artifacts.
//
// # Child processes
//
// Check starts one process, and Explore up to nine. Give each engine a subtest with a fixed name.
//
//   - They skip all other tests and subtests, so the engine must not depend on anything that those have set.
//   - They end without any cleanup. Their TMPDIR is removed, and on Unix the processes that they have started are
//     killed.
//   - If the engine's code fails the test or a parent test, the verdict is FAIL.
//   - In those of Explore, timers that the test has started never expire, and its goroutines stop when they next wait.
//
// go test reuses a pass only until the code changes, or a file of the module or an environment variable that the engine
// reads. For Explore, only the variables that the constructor reads count.
//
// # The build of Explore
//
// Explore rewrites all that the tests import. Of the build flags on the command line it keeps only -tags, so put others
// into GOFLAGS. It does not see an -overlay. A variable that the constructor captures is not reset between executions.
// Copies of downloaded libraries stay in the folder xidlab of the build cache, which you may delete. The build lies in
// GOTMPDIR, or else in TMPDIR. On Unix, the next build removes one that an interruption has left.
package xidtest
