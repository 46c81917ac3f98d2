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
// several times up to that call, but only once beyond it. The manual's page on your own design has further limits.
package xidtest

import "testing"

// Check runs the conformance suite, checks recorded calls of real threads, and runs the scale check, as xbench check
// does. It fails t if the engine breaks the contract, blocks or crashes, or if it cannot be checked.
func Check[E any](t *testing.T, newEngine func() E) {
	t.Helper()
	run(t, checkCall, newEngine)
}

// Explore runs the model checker, as xbench explore does. It needs the go command, with which it rebuilds the tests
// of the package. It fails t if a schedule breaks the contract, or if the engine cannot be checked.
//
// A failing schedule is saved in testdata/xidtest, in a folder with the name of the test. Later runs replay it first.
// If the code has changed, they search its program again. The flag -replay of xbench explore opens the same file.
func Explore[E any](t *testing.T, newEngine func() E) {
	t.Helper()
	run(t, exploreCall, newEngine)
}

func run[E any](t *testing.T, command string, newEngine func() E) {
	t.Helper()
	open, err := adapt(newEngine)
	switch c := (&call{t, command}); {
	case err != nil:
		t.Error("NO VERDICT:", err)
	case wanted == "":
		ctx, cancel := c.context()
		defer cancel()
		c.delegate(ctx)
	case wanted == c.String():
		c.serve(open)
	}
}
