package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/report/plot"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// A model is what the sections are made from.
type model struct {
	files    []File
	runs     []*measured.Run                 // that compare variants; the main run is first
	judged   []*measured.Run                 // of -costs, newest first
	variants []variants.Variant              // that appear, in the order of the caller's, then of appearance
	verdicts map[string]map[string]tableCell // by subject and kind of evidence
	charts   map[*measured.Run][]*plot.Chart
	drawn    int // figures
}

// Options hold the information that result files do not contain.
type Options struct {
	// Variants describes the variants in this build, in their listed order.
	Variants []variants.Variant
	// Only, if not nil, limits the variants that the recommendation names as excluded.
	Only []string
}

// Excluded returns the variants that any of the files shows to violate the contract, unless a newer one clears them.
// It is [Report.excluded] without the cost of a report.
func Excluded(files []File) []string { return newModel(files).failed() }

func newModel(files []File) *model {
	m := &model{files: slices.Clone(files), charts: map[*measured.Run][]*plot.Chart{}}
	slices.SortStableFunc(m.files, func(a, b File) int { return b.origin().Started.Compare(a.origin().Started) })
	for _, f := range m.files {
		switch {
		case f.Run == nil || len(f.Run.Measured())+len(f.Run.Endurance) == 0:
		case f.Run.Facts.Costs:
			m.judged = append(m.judged, f.Run)
		default:
			m.runs = append(m.runs, f.Run)
		}
	}
	m.runs = byRelevance(m.runs)
	m.verdicts = collectVerdicts(m.files, m.designs())
	return m
}

// New builds a report from the result files of one machine.
func New(files []File, o Options) (*Report, error) {
	if err := oneMachine(files); err != nil {
		return nil, err
	}
	m := newModel(files)
	m.name(o.Variants)
	r := &Report{
		Title: "Which snapshot manager?", Subtitle: m.subtitle(), Variants: m.variantNames(),
		Asked: "A comparison of MVCC snapshot managers by throughput, latency, memory and correctness.",
	}
	m.recommend(r, o.Only)
	shown := []*section{m.parameters(), m.tradeOffs(), m.correct(), m.predicted()}
	folded := []*section{m.evidence(), m.otherRuns(), m.costs(), m.response(), m.failures(), m.horizon(), m.counters()}
	stages := []*section{m.store(), m.endurance()}
	if slices.ContainsFunc(m.runs, func(run *measured.Run) bool { return !run.Facts.Brief }) { // or else the slides say enough
		shown = slices.Insert(shown, 1, m.throughput(), m.active(), m.latency(), m.memory())
		if folded = append(folded, m.collector()); r.Scorecard != nil && r.Overview != nil {
			stages = append(stages, measuredSection("workloads", "Every workload", "The manager alone, and any trace.", []block{r.Overview}))
		}
	}
	if folded = append(folded, m.machine(), m.glossary()); r.Scorecard != nil {
		shown = append(stages, shown...)
	} else {
		folded = append(stages, folded...)
	}
	for _, s := range folded {
		s.Folded = true
	}
	r.Sections = slices.DeleteFunc(append(shown, folded...), func(s *section) bool { return len(s.Blocks) == 0 })
	return r, nil
}

// byRelevance sorts runs, given newest first. It prefers complete runs, then the newest
// code, runs that compare variants, runs without oversubscription, runs with the store stage, and
// more workloads, variants, store cases and samples.
func byRelevance(runs []*measured.Run) []*measured.Run {
	var newest evidence.Designs
	for _, r := range runs {
		newest = append(newest, r.Designs...)
	}
	score := func(r *measured.Run) []int {
		current, fits, samples, workloads := 0, 1, 0, map[string]bool{}
		changed := func(v string) bool { return r.Designs.Changed(newest, v) }
		if r.Xbench == runs[0].Xbench && !slices.ContainsFunc(r.Variants(), changed) {
			current = 1
		}
		for _, row := range r.Headline() {
			workloads[row.FullName()] = true
			samples += len(row.Slices)
			if row.Threads > cmp.Or(r.Facts.Procs, r.Env.CPUs()) {
				fits = 0
			}
		}
		complete := 1
		if r.Partial {
			complete = 0
		}
		return []int{complete, current, min(len(r.Variants()), 2), fits, min(len(r.Store), 1), len(workloads), len(r.Variants()), len(r.Store), samples}
	}
	return slices.SortedStableFunc(slices.Values(runs), func(a, b *measured.Run) int { return slices.Compare(score(b), score(a)) })
}

// name finds the variants that appear.
func (m *model) name(known []variants.Variant) {
	var seen []string
	for _, f := range m.files {
		if f.Run == nil {
			continue
		}
		for i := range f.Run.Rows {
			if v := f.Run.Rows[i].Variant; v != measured.Reference {
				seen = append(seen, v)
			}
		}
	}
	seen = format.Distinct(seen, func(name string) string { return name })
	for _, v := range known {
		if i := slices.Index(seen, v.Name); i >= 0 {
			m.variants = append(m.variants, v)
			seen = slices.Delete(seen, i, i+1)
		}
	}
	designs := m.designs()
	for _, name := range seen {
		m.variants = append(m.variants, variants.Variant{Name: name, Summary: designs.Of(name).Summary})
	}
}

// designs returns the descriptions of the main run, then those of all files, newest first.
func (m *model) designs() (all evidence.Designs) {
	if len(m.runs) > 0 {
		all = slices.Clone(m.runs[0].Designs)
	}
	for _, f := range m.files {
		if f.Run != nil {
			all = append(all, f.Run.Designs...)
		} else if f.Evidence != nil {
			all = append(all, f.Evidence.Designs...)
		}
	}
	return all
}

func (m *model) variantNames() (names []string) {
	for _, v := range m.variants {
		names = append(names, v.Name)
	}
	return names
}

func (m *model) subtitle() string {
	f := leadingRun(m.files)
	if len(m.runs) > 0 {
		f = File{Run: m.runs[0]}
	}
	e := f.origin().Env
	parts := []string{format.Plural(len(m.variants), "variant"), e.CPU + ", " + format.Plural(e.CPUs(), "CPU"), moment(f.origin().Started)}
	if f.Run != nil && 0 < f.Run.Procs() && f.Run.Procs() < e.CPUs() {
		parts[1] += " (limited to " + strconv.Itoa(f.Run.Procs()) + ")"
	}
	return strings.Join(parts, " · ")
}
