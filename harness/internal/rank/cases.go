package rank

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// A Matrix holds the cases of a run's headline mode.
type Matrix struct {
	Baseline string // the first measured one of [measured.RunFacts.Baseline], [measured.Baseline] and all variants
	Threads  []int  // the thread counts, ascending
	cases    []Case
	places   map[caseKey]int // in cases
}

type caseKey struct {
	name    string // see [measured.Row.FullName]
	threads int
}

// A Case is one workload at one thread count.
type Case struct {
	Row        *measured.Row    // that of any variant
	Entries    map[string]Entry // by variant; only those that ran the whole workload
	Simplified []evidence.Skip  // the variants that left out work which another did
}

// An Entry has the samples of one variant.
type Entry struct {
	Row   *measured.Row
	Rates Series
	// Unreliable is set if external load or a lack of overlap affected at least half of this
	// variant's or the baseline's samples.
	Unreliable bool
}

// New returns the matrix of r, or nil if r has no samples of any variant.
func New(r *measured.Run) *Matrix {
	rows := r.Headline()
	if len(rows) == 0 {
		return nil
	}
	m := &Matrix{Baseline: rows[0].Variant, places: map[caseKey]int{}}
	for _, name := range []string{measured.Baseline, r.Facts.Baseline} {
		if slices.ContainsFunc(rows, func(row *measured.Row) bool { return row.Variant == name }) {
			m.Baseline = name
		}
	}
	lacking := measured.Lacking(rows)
	for _, row := range rows {
		key := caseKey{row.FullName(), row.Threads}
		if _, seen := m.places[key]; !seen {
			m.places[key] = len(m.cases)
			m.cases = append(m.cases, Case{Row: row, Entries: map[string]Entry{}})
			m.Threads = append(m.Threads, row.Threads)
		}
		c, e := &m.cases[m.places[key]], Entry{Row: row, Unreliable: r.Unreliable(row)}
		if lacks := lacking[row]; len(lacks) > 0 {
			c.Simplified = append(c.Simplified, evidence.Skip{Variant: row.Variant, Workload: row.FullName(), Lacks: strings.Join(lacks, ", ")})
			continue
		}
		for _, sample := range row.Slices {
			e.Rates = append(e.Rates, sample.Rate())
		}
		c.Row, c.Entries[row.Variant] = row, e
	}
	m.Threads = slices.Compact(slices.Sorted(slices.Values(m.Threads)))
	for _, c := range m.cases {
		for variant, e := range c.Entries {
			e.Unreliable = e.Unreliable || c.Entries[m.Baseline].Unreliable
			c.Entries[variant] = e
		}
	}
	return m
}

// Ends returns the lowest and the highest thread count, and those that the name of a workload fixes, in ascending order.
func (m *Matrix) Ends() (ends []int) {
	var free []int
	for _, c := range m.cases {
		if _, fixed := c.Row.Param("workers"); fixed {
			ends = append(ends, c.Row.Threads)
		} else {
			free = append(free, c.Row.Threads)
		}
	}
	if len(free) > 0 {
		ends = append(ends, slices.Min(free), slices.Max(free))
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}

// Highest returns each workload at its highest thread count, in the order of the run.
func (m *Matrix) Highest() []Case {
	most := map[string]int{}
	for key := range m.places {
		most[key.name] = max(most[key.name], key.threads)
	}
	return slices.DeleteFunc(slices.Clone(m.cases), func(c Case) bool {
		return c.Row.Threads != most[c.Row.FullName()]
	})
}

// Find returns the case of a workload with its parameters, at one thread count.
func (m *Matrix) Find(fullName string, threads int) (Case, bool) {
	i, found := m.places[caseKey{fullName, threads}]
	if !found {
		return Case{}, false
	}
	return m.cases[i], true
}

// Cases returns the cases of these thread counts, each in the order of the run.
func (m *Matrix) Cases(threads ...int) (cases []Case) {
	byThreads := map[int][]Case{}
	for _, c := range m.cases {
		byThreads[c.Row.Threads] = append(byThreads[c.Row.Threads], c)
	}
	for _, n := range threads {
		cases = append(cases, byThreads[n]...)
	}
	return cases
}

// WithoutFullTraces returns the cases less each trace whose reduced form is among them. A mean counts a trace
// once, in the form that all variants can replay.
func WithoutFullTraces(cases []Case) []Case {
	reduced := map[string]bool{}
	for _, c := range cases {
		reduced[c.Row.Facts.Reduces] = true
	}
	return slices.DeleteFunc(slices.Clone(cases), func(c Case) bool { return reduced[c.Row.Workload] })
}

// Unequal reports whether the variants of r did different work in a row. session-horizon has no guard. A manager
// with only sessions may then have nothing to look for, whereas the others must find the oldest active xid.
func Unequal(r *measured.Run, row *measured.Row) bool {
	return row.Facts.Kind == measured.KindHorizon && slices.ContainsFunc(r.Variants(), r.Designs.SessionsOnly)
}

// Ran reports whether a variant has run any of the cases, even in part.
func Ran(cases []Case, variant string) bool {
	return slices.ContainsFunc(cases, func(c Case) bool {
		return c.Rates(variant) != nil ||
			slices.ContainsFunc(c.Simplified, func(s evidence.Skip) bool { return s.Variant == variant })
	})
}

// Rates returns the samples of a variant, or nil.
func (c Case) Rates(variant string) Series { return c.Entries[variant].Rates }

// Oversubscribed reports whether so many threads shared CPUs in r.
func Oversubscribed(r *measured.Run, threads int) bool {
	return CPUs(r) > 0 && threads > CPUs(r)
}

// CPUs returns how many CPUs r used at a time, or 0 if that is unknown.
func CPUs(r *measured.Run) int { return cmp.Or(r.Facts.Procs, r.Env.CPUs()) }
