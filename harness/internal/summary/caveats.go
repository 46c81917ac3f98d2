package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/harness/internal/rank"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Caveats returns the limitations of the figures, one short sentence of plain text each.
func (s *Summary) Caveats() (caveats []string) {
	caveats = slices.Concat(s.Run.Designs.Notes(s.Variants), s.Run.Caveats, s.skipped(), rank.Conflicts(s.Run))
	if missing := rank.MissingFeatures(s.Run, s.Variants, false); missing != "" {
		caveats = append(caveats, missing)
	}
	if slices.ContainsFunc(s.Run.Headline(), func(row *measured.Row) bool { return rank.Unequal(s.Run, row) }) {
		caveats = append(caveats, rank.UnequalWork)
	}
	cells := s.compared()
	confidence, _ := s.confidence()
	unreliable, short, unranked := 0, 0, 0
	for _, c := range cells {
		if c.Unreliable {
			unreliable++
		}
		if c.Speedup.Short() {
			short++
		}
		if c.Speedup.N < stats.Need(confidence) {
			unranked++
		}
	}
	if s.Run.Partial {
		caveats = append(caveats, "The results are partial.")
	}
	if unreliable > 0 {
		caveats = append(caveats, fmt.Sprintf("%d of %d speed-ups are unreliable: external load, or threads that did not run in parallel.", unreliable, len(cells)))
	}
	if short > 0 {
		caveats = append(caveats, fmt.Sprintf("%d of %d speed-ups have no interval, which needs %d samples.", short, len(cells), stats.Need(stats.DefaultConfidence)))
	} else if unranked > 0 && !s.swept() {
		caveats = append(caveats, fmt.Sprintf("Single workloads are not ranked, so exceptions are unknown: ranking them needs %d samples.", stats.Need(confidence)))
	}
	most := s.Panels[len(s.Panels)-1]
	if missing := len(most.Cases) - most.fullTraces - most.Common; missing > 0 && !s.swept() {
		var lacking []string
		for v, name := range s.Variants {
			if !slices.Contains(most.meanless, name) && slices.ContainsFunc(most.Cases, func(c Case) bool { return c.Cells[v].Row == nil }) {
				lacking = append(lacking, name)
			}
		}
		caveats = append(caveats, fmt.Sprintf("The mean leaves out %s that %s did not run in full.", format.Plural(missing, "workload"), format.First(lacking, 3)))
	}
	if most.fullTraces > 0 && !s.swept() {
		caveats = append(caveats, "The mean counts a trace only in its reduced form.")
	}
	if len(most.meanless) > 0 && !s.swept() {
		caveats = append(caveats, "The mean leaves out "+format.List(most.meanless, "and")+".")
	}
	if s.showsMean(most) {
		caveats = append(caveats, "The mean weighs all families of workloads equally; check those that resemble yours.")
	}
	if s.Run.Headline()[0].GC == "off" {
		caveats = append(caveats, "The Go GC was off, which favours variants that allocate; -gc ballast turns it on.")
	} else {
		caveats = append(caveats, "The Go GC was on, but medians omit rare collections.")
	}
	if rank.Oversubscribed(s.Run, most.Threads) {
		return append(caveats, fmt.Sprintf("%d threads shared %s, so those figures include scheduling delays.", most.Threads, format.Plural(rank.CPUs(s.Run), "CPU")))
	}
	return append(caveats, fmt.Sprintf("Nothing was measured beyond %s.", format.Plural(most.Threads, "thread")))
}

// skipped lists the workloads that variants could not run in full, and what each needs.
// Variants with the same list share a sentence.
func (s *Summary) skipped() (sentences []string) {
	workloads, variants := map[string][]string{}, map[string][]string{}
	for _, x := range slices.Concat(s.Run.Skipped, s.Panels[len(s.Panels)-1].simplified) {
		text := fmt.Sprintf("%s (needs %s)", x.Workload, x.Lacks)
		if x.Lacks == format.PlainCalls {
			text = "every workload with plain calls (needs " + x.Lacks + ")"
		}
		workloads[x.Variant] = append(workloads[x.Variant], text)
	}
	for _, v := range slices.Sorted(maps.Keys(workloads)) {
		slices.Sort(workloads[v])
		list := strings.Join(slices.Compact(workloads[v]), ", ")
		variants[list] = append(variants[list], v)
	}
	for list, names := range variants {
		sentences = append(sentences, fmt.Sprintf("Skipped for %s: %s.", format.List(names, "and"), list))
	}
	slices.Sort(sentences)
	return sentences
}
