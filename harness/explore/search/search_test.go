//go:build sim

package search

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants"
)

// However slow the machine is, most searches start.
func TestShortBudgetIsExtended(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, mistakes := range []bool{false, true} {
		f := &Config{Budget: leastExtended, Processes: 1, mistakes: mistakes}
		jobs := mistakeJobs()
		if !mistakes {
			plan := plan{Subjects: []searchJob{{Variant: "rwmutex"}}, Programs: Programs()[:5]}
			jobs = plan.Jobs()
		}
		found, err := f.search(t.Context(), jobs, func(*searchJob, *outcome) {})
		if err != nil || !found.mostRan {
			t.Errorf("mistakes %v: %v, and not checked: %q", mistakes, err, found.gaps)
		}
	}
}

func TestInvisibleVariantIsRefusedInAnyPlace(t *testing.T) {
	plain := variants.Variant{Name: "plain", New: func() core.Manager { return spec.New() }}
	for place := range 3 {
		cfg := Config{Variants: slices.Insert(slices.Clone(variants.All[:2]), place, plain)}
		_, err := cfg.subjects()
		if !errors.Is(err, explore.ErrInvisible) || exit.Code(err) != exit.Usage || !strings.Contains(err.Error(), `"plain"`) {
			t.Errorf("in place %d: %v", place, err)
		}
	}
}

func TestFewProgressChecksAreNoPass(t *testing.T) {
	f := findings{Explore: &evidence.Explore{Waits: make([]evidence.Wait, 1)}, waits: waits{Subjects: []string{"mine"}}}
	for _, f.mostRan = range []bool{false, true} {
		if err := f.fault(); (err == nil) != f.mostRan {
			t.Errorf("most jobs ran: %v; %v", f.mostRan, err)
		}
	}
}

func TestEachMissingVerdictIsListedBesideAFailure(t *testing.T) {
	var out strings.Builder
	f := findings{Explore: &evidence.Explore{}, failed: []string{"racy"}, undecided: []string{"a: why", "b: why"}}
	_, err := f.conclude(&out, &Config{}, nil)
	if err == nil || !strings.Contains(out.String(), "a: why\n  b: why") {
		t.Errorf("%v, after %q", err, &out)
	}
}

func TestMistakesThatWereNotSearchedAreMissing(t *testing.T) {
	if _, missed := describeMistakes(summarise(mistakeJobs(), make([]*outcome, 5), "")); len(missed) != 5 {
		t.Errorf("%q are missing", missed)
	}
}
