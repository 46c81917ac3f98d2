package report

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/plot"
	"xidlab/harness/result"
)

// A model is what the sections are made from.
type model struct {
	files    []File
	runs     []*result.Run // to compare variants by, newest first
	broadest []*result.Run // the same: of the newest version first, and of these the one of most workloads
	judged   []*result.Run // of -costs, newest first
	variants []Variant     // that appear, in the order of the caller's, then of appearance
	chosen   []*choice
	charts   map[*result.Run][]*plot.Chart
	drawn    int // figures
}

// Options are what only the caller knows.
type Options struct {
	// Variants are the designs of the build, in its order.
	Variants []Variant
}

// New makes the report of files of one machine.
func New(files []File, o Options) (*Report, error) {
	if err := oneMachine(files); err != nil {
		return nil, err
	}
	m := &model{files: slices.Clone(files)}
	slices.SortStableFunc(m.files, func(a, b File) int { return b.origin().Started.Compare(a.origin().Started) })
	for _, f := range m.files {
		switch {
		case f.Run == nil:
		case judged(f.Run):
			m.judged = append(m.judged, f.Run)
		default:
			m.runs = append(m.runs, f.Run)
		}
	}
	m.broadest = byBreadth(m.runs)
	m.name(o.Variants)
	m.chosen = m.choices()
	r := &Report{Title: "Which snapshot manager?", Subtitle: m.subtitle(), Asked: m.asked(), Answer: m.answer()}
	for _, v := range m.variants {
		r.Variants = append(r.Variants, v.Name)
	}
	for _, section := range []func() *Section{
		m.choose, m.machine, m.costs, m.throughput, m.active, m.latency, m.refused, m.horizon, m.memory,
		m.corun, m.why, m.correct, m.trace, m.reproduce, m.glossary,
	} {
		r.Sections = append(r.Sections, section())
	}
	r.Colours = m.colours()
	return r, nil
}

// byBreadth returns the runs in the order in which they are shown: what a reader looks
// for is in the run of everything, not in the special one that was made after it.
func byBreadth(runs []*result.Run) []*result.Run {
	breadth := func(r *result.Run) int {
		if r.Xbench != runs[0].Xbench {
			return 0
		}
		loads := map[string]bool{}
		for i := range r.Rows {
			loads[r.Rows[i].FullName()] = true
		}
		return len(loads)
	}
	sorted := slices.Clone(runs)
	slices.SortStableFunc(sorted, func(a, b *result.Run) int { return breadth(b) - breadth(a) })
	return sorted
}

// name finds the variants that appear.
func (m *model) name(known []Variant) {
	var seen []string
	for _, f := range m.files {
		if f.Run == nil {
			continue
		}
		for i := range f.Run.Rows {
			if v := f.Run.Rows[i].Variant; v != result.Reference && !slices.Contains(seen, v) {
				seen = append(seen, v)
			}
		}
	}
	for _, v := range known {
		if i := slices.Index(seen, v.Name); i >= 0 {
			m.variants = append(m.variants, v)
			seen = slices.Delete(seen, i, i+1)
		}
	}
	for _, name := range seen {
		m.variants = append(m.variants, Variant{Name: name})
	}
}

func (m *model) variantNames() (names []string) {
	for _, v := range m.variants {
		names = append(names, v.Name)
	}
	return names
}

func (m *model) subtitle() string {
	f := measured(m.files)
	e := f.origin().Env
	parts := []string{count(len(m.variants), "design", "designs"), e.CPU + ", " + count(e.CPUs(), "CPU", "CPUs"), moment(f.origin().Started)}
	return strings.Join(parts, " · ")
}

// asked is the question.
func (m *model) asked() Text {
	return Text(fmt.Sprintf("A database's snapshot manager hands out transaction ids, knows which transactions are unfinished, committed or rolled back, and tells each reader which of them it may see. %s were measured beside each other: which should a system use, for which work, and why?", sentence(count(len(m.variants), "design", "designs"))))
}
