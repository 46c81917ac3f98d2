package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
	"xidlab/internal/rank"
)

// Recommendation returns one to three sentences of plain text. They name the fastest variant or
// the variants that tie, say how large the lead is, and point out where the winner is slower than
// another variant.
func (s *Summary) Recommendation() []string {
	most, winners := s.Panels[len(s.Panels)-1], s.Winners()
	switch {
	case len(s.Run.Failures) > 0:
		f := s.Run.Failures[0]
		return []string{fmt.Sprintf("No recommendation: %s violated the contract on %s; fix it, or leave it out with -variant.", f.Variant, f.Workload)}
	case s.Run.Partial:
		return []string{"No recommendation: the run was interrupted or is incomplete; continue it with xbench run -resume."}
	case len(s.Variants) == 1:
		return []string{fmt.Sprintf("No comparison: only %s was measured.", s.Baseline)}
	case s.Run.About().Paced:
		return []string{"No recommendation: the trace's pace sets the throughput, so compare the latencies."}
	case len(s.Variants)-len(most.meanless) == 1:
		return []string{fmt.Sprintf("No comparison: only %s ran every workload; choose workloads without plain calls, such as session-guarded.", s.Baseline)}
	case most.Common == 0:
		return []string{"No recommendation: no workload ran in full on every variant; -details shows what ran."}
	case len(winners) == 0:
		return append([]string{s.noWinner(most)}, s.exception(nil)...)
	}
	threads := format.Plural(most.Threads, "thread")
	choice := fmt.Sprintf("Choose %s: it is the fastest with %s", winners[0], threads)
	if len(winners) > 1 {
		choice = fmt.Sprintf("Choose %s: they tie for fastest with %s", format.List(winners, "or"), threads)
		if !s.close(most.Overall) {
			choice = fmt.Sprintf("With %s, %s lead, but this run is too imprecise to rank them", threads, format.List(winners, "and"))
		}
	}
	unreliable := slices.ContainsFunc(most.Overall.Cells, func(c Cell) bool { return c.Unreliable })
	if s.Run.Busy && (unreliable || !s.Run.About().MarksLoad) {
		choice += " (unreliable: the machine was busy)"
	} else if unreliable {
		choice += " (unreliable: threads often waited for a CPU)"
	}
	return append([]string{choice + ".", s.lead(most)}, s.exception(winners)...)
}

// close reports whether the contenders of c, which are the fastest variants or
// else all, are within twice the margin of each other by their 95 % intervals.
func (s *Summary) close(c Case) bool {
	contenders := slices.DeleteFunc(slices.Clone(c.Cells), func(cell Cell) bool { return len(cell.rates) == 0 })
	if len(s.Fastest(c)) > 0 {
		contenders = slices.DeleteFunc(slices.Clone(c.Cells), func(cell Cell) bool { return !cell.Fastest })
	}
	for _, a := range contenders {
		for _, b := range contenders {
			if r := a.rates.Over(b.rates); r.Short() || r.Hi > 1+2*Margin {
				return false
			}
		}
	}
	return true
}

func (s *Summary) noWinner(p Panel) string {
	threads := format.Plural(p.Threads, "thread")
	if s.close(p.Overall) {
		return fmt.Sprintf("No winner: the variants tie overall with %s.", threads)
	}
	_, confidence := s.confidence()
	if have, need := p.Overall.Cells[slices.Index(s.Variants, s.Baseline)].Speedup.N, stats.Need(confidence); have < need {
		return fmt.Sprintf("No winner: ranking needs %d samples and this run has %d; use a longer -duration or more -slices.", need, have)
	}
	return fmt.Sprintf("No winner: this run is too imprecise to rank the variants with %s; use a longer -duration or more -slices.", threads)
}

// lead gives the overall speed-up of the best variant other than the baseline: first over the best
// other design, and then over the baseline.
func (s *Summary) lead(most Panel) string {
	best := -1
	for v, cell := range most.Overall.Cells {
		if s.Variants[v] != s.Baseline && (best < 0 || cell.Speedup.Median > most.Overall.Cells[best].Speedup.Median) {
			best = v
		}
	}
	cells := most.Overall.Cells
	rates := func(variant string) rank.Series { return cells[slices.Index(s.Variants, variant)].rates }
	rival := rank.BestRival(s.Run, s.Variants[best], rates)
	if rival == "" || cells[best].rates.Over(rates(rival)).Median >= cells[best].Speedup.Median {
		rival = s.Baseline
	}
	text := fmt.Sprintf("%s has %s× the throughput of %s", s.Variants[best], Factor(cells[best].rates.Over(rates(rival)).Median), rival)
	if rival != s.Baseline {
		text += fmt.Sprintf(", the best other design, and %s× that of %s", Factor(cells[best].Speedup.Median), s.Baseline)
	}
	if few := s.Panels[0]; len(s.Panels) > 1 && slices.Equal(few.averaged(), most.averaged()) {
		text += fmt.Sprintf(" (%s× with %s)", Factor(few.Overall.Cells[best].Speedup.Median), format.Plural(few.Threads, "thread"))
	}
	if most.Common == 1 {
		return fmt.Sprintf("On %s, %s.", most.common[0].Row.FullName(), text)
	}
	return fmt.Sprintf("Over %d workloads (geometric mean), %s.", most.Common, text)
}

// averaged names the workloads of the panel's mean, without their number of workers.
func (p Panel) averaged() (names []string) {
	for _, c := range p.common {
		workers, _ := c.Row.Param("workers")
		names = append(names, strings.Replace(c.Row.FullName(), "/workers="+workers, "", 1))
	}
	slices.Sort(names)
	return names
}

// exception describes the cases in which a variant other than the winners beats one of them.
// Without winners it describes the cases in which any two variants differ.
func (s *Summary) exception(winners []string) []string {
	confidence, _ := s.confidence()
	lost, largest, example := 0, 0.0, ""
	for _, p := range s.Panels {
		for _, c := range p.Cases {
			found := false
			for a, name := range s.Variants {
				for b, loser := range s.Variants {
					if slices.Contains(winners, name) || len(winners) > 0 && !slices.Contains(winners, loser) || !c.faster(a, b, confidence) {
						continue
					}
					found = true
					if gap := c.Cells[a].rates.Over(c.Cells[b].rates).Median; gap > largest {
						largest = gap
						example = fmt.Sprintf("on %s with %s, %s is %s× as fast as %s", c.Workload, format.Plural(p.Threads, "thread"), name, Factor(gap), loser)
					}
				}
			}
			if found {
				lost++
			}
		}
	}
	switch {
	case lost == 0:
		return nil
	case len(winners) == 0:
		return []string{fmt.Sprintf("The largest significant difference: %s.", example)}
	case lost == 1:
		return []string{fmt.Sprintf("One significant exception: %s.", example)}
	}
	return []string{fmt.Sprintf("The largest of %d significant exceptions: %s.", lost, example)}
}

// Caveats returns the limitations of the figures, one short sentence of plain text each.
func (s *Summary) Caveats() (caveats []string) {
	caveats = slices.Concat(s.Run.Designs.Notes(s.Variants), s.Run.Caveats, s.skipped(), rank.Conflicts(s.Run))
	if missing := rank.MissingFeatures(s.Run, s.Variants, false); missing != "" {
		caveats = append(caveats, missing)
	}
	if slices.ContainsFunc(s.Run.Headline(), func(row *result.Row) bool { return rank.Unequal(s.Run, row) }) {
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

// Factor formats a speed-up in about four characters: "0.85", "12.3", "168".
func Factor(x float64) string {
	if x < 0.1 {
		return format.Significant(x, 2)
	}
	return format.Fixed(x, 2)
}
