//go:build sim

package mutants

import (
	"testing"

	"xidlab/internal/test/mutationtest"
)

// TestSoakNotices: epoch's soak finds what is wrong often. (What is wrong in few
// interleavings is for the explorer to find.)
func TestSoakNotices(t *testing.T) {
	const dir, soak = "../../epoch", "^TestSoak$"
	tests := mutationtest.Mutate(t, dir, "edits/epoch*.mutants", "sim").Build(t, dir)
	if out := tests.Run(t, "", soak); out != "" {
		t.Fatalf("the soak fails without a mutant:\n%s", out)
	}
	for _, f := range []string{
		"epoch/draw-unseparated", "epoch/snapshot-unmarked", "epoch/push-overwrites", "epoch/first-is-sealed",
		"epoch/rollback-unnumbered", "epoch/slot-leaked", "epoch/deferral-covers-later",
		"epoch/oldest-skips-long", "epoch/collapse-past-guards", "epoch/collapse-unsaid", "epoch/forgets-past-guards",
		"epoch/collapse-forgets-abort", "epoch/outlived-guesses",
	} {
		out := tests.Run(t, f, soak, "-rounds", "20000")
		if t.Logf("%s: %.200s", f, out); out == "" {
			t.Errorf("%s: nothing noticed", f)
		}
	}
}
