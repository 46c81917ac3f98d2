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
