package verdict

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/harness/internal/rank"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Decide returns the verdict of r. It returns nil if r ranks nothing, as a run with -costs or -pace does.
func Decide(r *measured.Run) *Verdict { return decide(r, "") }

// decide also serves each value of a parameter, which at names.
func decide(r *measured.Run, at string) *Verdict {
	d := read(r, at)
	if d == nil {
		return nil
	}
	d.recommend()
	d.tabulate()
	d.readResponses()
	d.decideValues()
	d.readReader()
	d.quote()
	d.findGaps()
	d.judgeTies()
	d.compareGarbage()
	d.compareModes()
	d.readCommitTimes()
	d.readStoreStage()
	d.readSteps()
	d.split()
	d.readAlone()
	d.readPadding()
	d.ManyCores = d.openQuestion()
	return d.Verdict
}

// A Violation is a breach of the contract that some stage of a run found.
type Violation struct{ Variant, Text string }

// Violations returns those of the check, of the endurance runs and of the workloads.
func Violations(r *measured.Run) (list []Violation) {
	for _, c := range r.Checks {
		list = append(list, Violation{c.Variant, c.Violation})
	}
	for _, e := range r.Endurance {
		list = append(list, Violation{e.Variant, e.Violation})
	}
	list = slices.DeleteFunc(list, func(v Violation) bool { return v.Text == "" })
	for _, f := range r.Failures {
		list = append(list, Violation{f.Variant, f.Row + ": " + f.Error})
	}
	return list
}

// Variants returns those that have a line in the verdict of r. Some may have no samples, such as one that cannot run
// the workloads.
func Variants(r *measured.Run) (names []string) {
	add := func(variant string) {
		if !slices.Contains(names, variant) {
			names = append(names, variant)
		}
	}
	for _, check := range r.Checks {
		add(check.Variant)
	}
	for _, variant := range slices.Concat(r.Variants(), r.StoreRun().Variants()) {
		add(variant)
	}
	for _, skip := range r.Skipped {
		add(skip.Variant)
	}
	for _, v := range Violations(r) {
		add(v.Variant)
	}
	for _, e := range r.Endurance {
		add(e.Variant)
	}
	return names
}

// Excluding returns a copy of r with these variants as its [measured.RunFacts.Excluded], except for those whose
// violation r itself has found.
func Excluding(r *measured.Run, variants []string) *measured.Run {
	marked, own := *r, Violations(r)
	marked.Facts.Excluded = Only(variants, func(variant string) bool {
		return !slices.ContainsFunc(own, func(v Violation) bool { return v.Variant == variant })
	})
	return &marked
}

// A decider fills a verdict in.
type decider struct {
	*Verdict
	at    string
	all   []rank.Case // of the workloads, at every thread count
	cases map[Setting][]rank.Case
}

var settingOf = map[measured.Kind]Setting{
	measured.KindCalls: Alone, measured.KindTrace: Trace, measured.KindStore: Store, measured.KindLevels: Store,
	measured.KindSessions: Sessions, measured.KindHorizon: Sessions,
}

// read gives each variant of r a line with its samples.
func read(r *measured.Run, at string) *decider {
	if r.Facts.Costs || r.Facts.Paced {
		return nil
	}
	failed := r.Failed()
	d := &decider{Verdict: &Verdict{Run: r.Without(failed)}, at: at}
	for _, variant := range Variants(r) {
		facts := r.Designs.Of(variant).Facts
		facts.Family = r.Designs.Family(variant)
		d.Lines = append(d.Lines, &Line{Variant: variant, DesignFacts: facts, means: map[Setting]rank.Entry{},
			Failed: slices.Contains(failed, variant), Users: facts.Adapted || r.Designs.Of(variant).Source != ""})
	}
	for i, check := range r.Checks {
		d.Line(check.Variant).Check = &r.Checks[i]
	}
	for i, e := range d.Run.Endurance {
		d.Line(e.Variant).Endurance = &d.Run.Endurance[i]
	}
	if len(d.Lines) == 0 {
		return nil
	}
	d.collect()
	for _, l := range d.Lines {
		for s, cases := range d.cases {
			l.means[s] = rank.Overall(cases, l.Variant)
		}
	}
	return d
}

// collect sorts the cases into the settings. The means of a setting must be comparable, so
// Alone and Sessions have only the cases that all of their variants ran. A variant that ran none is not among these.
func (d *decider) collect() {
	d.cases = map[Setting][]rank.Case{}
	if m := rank.New(d.Run); m != nil {
		counts := func(b rank.Case) bool { return d.Run.Facts.Named || !rank.Unequal(d.Run, b.Row) }
		d.Baseline, d.all = m.Baseline, Only(withSamples(m.Cases(m.Threads...)), counts)
		for _, b := range Only(withSamples(rank.WithoutFullTraces(m.Highest())), counts) {
			s := settingOf[b.Row.Facts.Kind]
			if d.cases[s] = append(d.cases[s], b); d.Run.Facts.Named {
				d.Named = append(d.Named, b.Row)
			}
		}
		for _, s := range []Setting{Alone, Sessions} {
			ran := Only(d.Run.Variants(), func(v string) bool { return rank.Ran(d.cases[s], v) })
			d.cases[s] = Only(d.cases[s], func(b rank.Case) bool { return len(b.Entries) >= len(ran) })
		}
	}
	d.OwnMix = len(d.cases[Store]) > 0
	if m := rank.New(d.Run.StoreRun()); m != nil && !d.OwnMix {
		if d.cases[Store] = withSamples(m.Cases(m.Ends()...)); d.Baseline == "" || m.Baseline == d.Run.Facts.Baseline {
			d.Baseline = m.Baseline
		}
	}
}

// withSamples drops the cases that no variant ran in full.
func withSamples(cases []rank.Case) []rank.Case {
	return Only(cases, func(b rank.Case) bool { return len(b.Entries) > 0 })
}

// has reports whether l has a figure in each of the settings, and there is one at least.
func (l *Line) has(settings ...Setting) bool {
	lacks := func(s Setting) bool { return l.means[s].Rates == nil }
	return l != nil && len(settings) > 0 && !slices.ContainsFunc(settings, lacks)
}

func (l *Line) hasFigure() bool {
	return len(Only(Settings, func(s Setting) bool { return l.has(s) })) > 0
}

func (l *Line) inStore() bool { return l.has(Store) }

func (l *Line) hasAllFeatures() bool { return l.Lacks == "" }

// Unguarded reports whether l has plain calls but no guards, so that no check covers its vacuum.
func (l *Line) Unguarded() bool {
	lacks := strings.Split(l.Lacks, ",")
	return slices.Contains(lacks, "core.Retainer") && !slices.Contains(lacks, format.PlainCalls)
}

func (l *Line) hasTimestamps() bool { return l.Timestamps }

func (l *Line) isUsersEngine() bool { return l.Timestamps && l.Adapted }

func (d *decider) hasPlainCalls(l *Line) bool { return !d.Run.Designs.SessionsOnly(l.Variant) }

// defaultAmong returns the default variant of l's design, if that is another one of the lines.
func (l *Line) defaultAmong(lines []*Line) *Line {
	return first(lines, func(other *Line) bool { return other != l && other.Variant == l.Family })
}

// lines returns those of the variants, in that order.
func (d *decider) lines(variants []string) (lines []*Line) {
	for _, variant := range variants {
		lines = append(lines, d.Line(variant))
	}
	return lines
}

// BusyCPUs returns how many CPUs so many threads could use in r.
func BusyCPUs(r *measured.Run, threads int) int { return min(threads, cmp.Or(rank.CPUs(r), threads)) }
