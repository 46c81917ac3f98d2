package workloads

import (
	"testing"

	"xidlab/harness/workload"
)

// limited commits 8 transactions in every third step, until none is left.
type limited struct{ left, steps int }

func (w *limited) Step(*workload.Sampler) int {
	if w.steps++; w.steps%3 != 0 || w.left == 0 {
		return 0
	}
	w.left -= 8
	return 8
}

func TestCommitCountsAndGivesUp(t *testing.T) {
	for _, c := range []struct{ possible, wanted, owed int }{{80, 20, -4}, {16, 20, 4}, {80, -4, -4}, {1e6, 1e6, 0}} {
		if got := commit(&limited{left: c.possible}, c.wanted); got != c.owed {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
