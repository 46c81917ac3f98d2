//go:build sim

package search

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// mostSizes is how many channels and batches of one manager a verdict names.
const mostSizes = 4

// gaps says what the jobs have not covered. e is their [summarise].
func gaps(e *evidence.Explore, jobs []searchJob, outcomes []*outcome) (gaps []string) {
	var late, unstarted int
	hung := map[string]bool{}
	sizes, leftOut, failed := map[string]map[string]bool{}, map[string]string{}, map[string]bool{}
	for i, o := range outcomes {
		if o == nil {
			continue
		}
		s := jobs[i].subject()
		if hung[s] = hung[s] || o.NoVerdict == hangs; sizes[s] == nil {
			sizes[s] = map[string]bool{}
		}
		for size, full := range o.Sizes {
			sizes[s][size] = sizes[s][size] || full
		}
		leftOut[s], failed[s] = cmp.Or(leftOut[s], o.LeftOut), failed[s] || o.failed()
	}
	for i, o := range outcomes {
		switch {
		case failed[jobs[i].subject()], hung[jobs[i].subject()]: // more time would not help
		case o == nil:
			unstarted++
		case o.Late:
			late++
		}
	}
	var incomplete, lacking int
	for _, s := range e.Subjects() {
		states := e.Totals(s).States
		if lacking += states[evidence.Lacks]; failed[s] {
			continue
		}
		incomplete += states[evidence.Cut] + states[evidence.Bounded]
		maps.DeleteFunc(sizes[s], func(_ string, full bool) bool { return full })
		if len(sizes[s]) > 0 {
			gaps = append(gaps, fmt.Sprintf("%s: no search filled %s, so make each size 2 in a file with the build tag sim", s, format.First(slices.Sorted(maps.Keys(sizes[s])), mostSizes)))
		}
		if leftOut[s] != "" {
			gaps = append(gaps, s+": "+leftOut[s])
		}
	}
	if incomplete > 0 {
		gaps = append(gaps, "some schedules of "+format.Plural(incomplete, "program"))
	}
	var short []string
	if late > 0 {
		short = append(short, fmt.Sprintf("%d ran out of time", late))
	}
	if unstarted > 0 {
		short = append(short, fmt.Sprintf("%d did not start", unstarted))
	}
	if short != nil {
		gaps = append(gaps, "of the searches and progress checks, "+strings.Join(short, " and ")+" (raise -budget)")
	}
	if lacking > 0 {
		gaps = append(gaps, format.Plural(lacking, "program")+" with calls that the manager lacks")
	}
	return append(gaps, skippedChecks(jobs, outcomes)...)
}

// skippedChecks names the checks that did not run at all, or not on some managers.
func skippedChecks(jobs []searchJob, outcomes []*outcome) (gaps []string) {
	lagging, sessionsOnly, progress := map[string]bool{}, map[string]bool{}, false
	for i, j := range jobs {
		if o := outcomes[i]; o != nil && o.SkipsCatchUp {
			lagging[j.subject()] = true
		}
		if j.SessionsOnly {
			sessionsOnly[j.subject()] = true
		}
		progress = progress || j.Layer == layerProgress
	}
	names := func(set map[string]bool) string { return format.List(slices.Sorted(maps.Keys(set)), "and") }
	if len(lagging) > 0 {
		gaps = append(gaps, "that the lagging horizon of "+names(lagging)+" catches up, and any code that moves it "+
			"only after many calls (make the lag 2 with a parameter, or in a file with the build tag sim)")
	}
	if !progress {
		gaps = append(gaps, "progress beside a stalled thread (-progress)")
	} else if len(sessionsOnly) > 0 {
		gaps = append(gaps, "the progress of "+names(sessionsOnly)+" beside a stalled thread (it needs plain calls)")
	}
	return append(gaps, "starvation")
}
