package main

import (
	"strings"
	"testing"

	"xidlab/harness/result"
)

func TestResultsPageNamesEveryCommit(t *testing.T) {
	s := new(store)
	for i, commit := range []string{"aaa", "aaa", "bbb+", ""} {
		s.files = append(s.files, &file{Origin: result.Origin{Xbench: commit}, step: &plan[i]})
	}
	page := string(resultsPage(s, defaultResults))
	for _, want := range []string{
		"The measured commit is `aaa`.", plan[1].about + " |",
		plan[2].about + "; its commit is `bbb+` |", plan[3].about + "; its commit is unknown |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("no %q in\n%s", want, page)
		}
	}
}
