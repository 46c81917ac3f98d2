package study

import (
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
)

func TestHandOversWithholdOnlyFiguresThatTheyLimit(t *testing.T) {
	const limiting = evidence.LimitingShare
	for _, c := range []struct {
		cores    int
		result   machine.Result
		withheld bool
	}{
		{17, machine.Result{HandOvers: 1, Blocked: limiting}, true},
		{16, machine.Result{HandOvers: 1, Blocked: limiting}, false},
		{17, machine.Result{HandOvers: 1, Blocked: limiting / 2}, false},
		{17, machine.Result{Blocked: limiting}, false},
	} {
		seeds := []job.Outcome{{}, {Result: c.result}}
		reason := withheld(Validity(evidence.Profile{Levels: []evidence.CoreGroup{{Cores: 64}}}), job.Job{Cores: c.cores}, seeds)
		if (reason != "") != c.withheld {
			t.Errorf("%+v: %q", c, reason)
		}
	}
}
