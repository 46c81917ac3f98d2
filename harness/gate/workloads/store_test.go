package workloads

import (
	"errors"
	"fmt"
	"testing"

	"xidlab/harness/internal/workload"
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

type lostRow struct{ workload.Run }

func (lostRow) Finish() ([]workload.Metric, error) { return nil, errors.New("a row is lost") }

type fatalLog struct {
	testing.TB
	text string
}

func (l *fatalLog) Fatal(args ...any) { l.text = fmt.Sprintln(args...) }

func TestFinishNamesTheContract(t *testing.T) {
	var log fatalLog
	if finish(&log, lostRow{}); log.text != "the manager broke the contract: a row is lost\n" {
		t.Errorf("got %q", log.text)
	}
}
