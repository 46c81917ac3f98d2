//go:build sim

package search

import (
	"strings"
	"testing"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/sched"
)

func TestSkippedAndUndecided(t *testing.T) {
	var jobs []searchJob
	for _, name := range []string{"split", "split", "pins", "guards"} {
		jobs = append(jobs, searchJob{Layer: layerExplore, Variant: "mine", Program: explore.Program{Name: name}})
	}
	e := summarise(jobs, []*outcome{
		{Stats: sched.Stats{Exhausted: true}}, new(outcomeOf(explore.ErrInvisible)),
		{Lacks: []string{"Retainer", "Pinner"}}, {Lacks: []string{"Retainer"}},
	}, "xbench")
	if s := e.Find("split", "mine"); s.State != evidence.NotSearched || s.NoVerdict == "" {
		t.Errorf("a search with an undecided part is saved as %+v", s)
	}
	var b strings.Builder
	const want = "mine: skipped 2 of the programs; it lacks Pinner, Retainer\n"
	if err := printTable(&b, e); err != nil || !strings.Contains(b.String(), want) || strings.Contains(b.String(), "guards") {
		t.Errorf("%v:\n%s", err, &b)
	}
}
