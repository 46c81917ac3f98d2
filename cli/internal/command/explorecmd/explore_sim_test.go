//go:build sim

package explorecmd

//ci:skip-package race

import (
	"os"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/cli/internal/search"
	"xidlab/harness/evidence"
)

// However slow the machine is, most searches start.
// The search workers are this test binary.
func TestMain(m *testing.M) {
	ServeIfWorker(commandtest.Invocation(os.Stdout, os.Stderr))
	m.Run()
}

func TestShortBudgetIsExtended(t *testing.T) {
	for _, mistakes := range []bool{false, true} {
		f := &exploreFlags{budget: leastExtended, processes: 1, mistakes: mistakes}
		jobs := search.Mistakes()
		if !mistakes {
			plan := search.Plan{Subjects: []search.Job{{Variant: "rwmutex"}}, Programs: search.Programs()[:5]}
			jobs = plan.Jobs()
		}
		found, err := f.search(t.Context(), jobs, func(*search.Job, *search.Outcome) {})
		if err != nil || !found.mostRan {
			t.Errorf("mistakes %v: %v, and not checked: %q", mistakes, err, found.gaps)
		}
	}
}

func TestFewProgressChecksAreNoPass(t *testing.T) {
	f := findings{Explore: &evidence.Explore{Waits: make([]evidence.Wait, 1)}, waits: search.Waits{Subjects: []string{"mine"}}}
	for _, f.mostRan = range []bool{false, true} {
		if err := f.fault(); (err == nil) != f.mostRan {
			t.Errorf("most jobs ran: %v; %v", f.mostRan, err)
		}
	}
}

func TestEachMissingVerdictIsListedBesideAFailure(t *testing.T) {
	var out strings.Builder
	f := findings{Explore: &evidence.Explore{}, failed: []string{"racy"}, undecided: []string{"a: why", "b: why"}}
	err := f.conclude(commandtest.Invocation(&out, &out), nil)
	if err == nil || !strings.Contains(out.String(), "a: why\n  b: why") {
		t.Errorf("%v, after %q", err, &out)
	}
}
