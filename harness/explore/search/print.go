//go:build sim

package search

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/evidence"
)

// printTable writes the table of e without the programs that no subject has run, and then one
// line for each subject that skips programs.
func printTable(w io.Writer, e *evidence.Explore) error {
	var subjects []string
	runs, skipped, lacks := map[string]bool{}, map[string]int{}, map[string][]string{}
	for _, s := range e.Searches {
		if s.State != evidence.Lacks {
			runs[s.Program] = runs[s.Program] || s.State != evidence.NotSearched
			continue
		}
		if skipped[s.Subject]++; skipped[s.Subject] == 1 {
			subjects = append(subjects, s.Subject)
		}
		lacks[s.Subject] = append(lacks[s.Subject], s.Lacks...)
	}
	table := *e
	table.Searches = slices.DeleteFunc(slices.Clone(e.Searches), func(s evidence.Search) bool { return !runs[s.Program] })
	if err := table.Print(w); err != nil || len(subjects) == 0 {
		return err
	}
	for _, s := range subjects {
		slices.Sort(lacks[s])
		fmt.Fprintf(w, "%s: skipped %d of the programs; it lacks %s\n", s, skipped[s], strings.Join(slices.Compact(lacks[s]), ", "))
	}
	_, err := fmt.Fprintln(w)
	return err
}
