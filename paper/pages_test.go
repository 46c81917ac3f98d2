package main

import (
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/testtext"
)

func TestResultsPageNamesEveryCommit(t *testing.T) {
	s := new(store)
	for i, commit := range []string{"aaa", "aaa", "bbb+", ""} {
		s.files = append(s.files, &file{Origin: result.Origin{Xbench: commit}, step: &plan[i]})
	}
	page := string(resultsPage(s, defaultResults))
	testtext.Contains(t, page,
		"The measured commit is `aaa`.", plan[1].about+" |",
		plan[2].about+"; its commit is `bbb+` |", plan[3].about+"; its commit is unknown |")
}
