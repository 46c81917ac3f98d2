package experiment

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/harness/gate/internal/benchsource"
	"xidlab/internal/format"
)

// Result returns the final verdicts for s. No blocks may be added afterwards.
func (e *Experiment) Result(s *State) *Result {
	r := &Result{
		Schema: ResultSchema, Base: e.Base, Commit: e.Commit, Dirty: e.Dirty, Rule: e.Rule, Seed: e.Seed,
		Layouts: e.First, CPUs: e.CPUs, Slice: e.Slice, New: e.New, Skipped: e.Skipped,
		Removed: e.Removed, NewNanos: e.newNanos, AllocTolerance: e.AllocTolerance, Long: e.Long,
	}
	for _, b := range s.Subjects {
		switch report := e.report(b); {
		case e.candidate(b.Benchmark).repaired:
		case e.leavesOut(b, report):
			r.Unmeasured = append(r.Unmeasured, b.Benchmark)
		default:
			r.Benchmarks = append(r.Benchmarks, report)
		}
	}
	e.noteLeftOut(r.Unmeasured)
	r.Benchmarks = append(r.Benchmarks, e.unjudged...)
	for i := range r.Benchmarks {
		e.describeSource(&r.Benchmarks[i])
	}
	reached := len(r.Benchmarks)
	r.Benchmarks = append(r.Benchmarks, e.nested()...)
	for _, b := range e.New {
		if e.candidate(b).repaired {
			r.Repaired = append(r.Repaired, b)
		}
	}
	r.Gaps = e.gaps()
	e.accept(r.Benchmarks, r.Gaps)
	e.noteUnjudged(r.Benchmarks)
	e.noteRuledOut(s, r.Benchmarks[:reached])
	switch r.Verdict = Overall(r.Benchmarks); {
	case r.Verdict == Pass && len(r.Unmeasured) > 0 &&
		!slices.ContainsFunc(r.Benchmarks, func(b Report) bool { return b.measured() }):
		r.Verdict = Inconclusive
	case reached > 0:
	case e.allSkip():
		r.Verdict = Error
	case slices.ContainsFunc(e.Removed, func(b Benchmark) bool { return e.candidate(b).has(works) }):
		r.Verdict = Inconclusive
		e.note("benchmarks were removed and none was compared, so no slowdown is ruled out; move or rename benchmarks in a change of its own")
	}
	if r.Verdict == Pass && slices.ContainsFunc(r.Gaps, func(g Gap) bool { return !g.Accepted }) {
		r.Verdict = Inconclusive
	}
	r.Notes = slices.Clone(e.Notes)
	return r
}

// amend adds what the blocks cannot show.
func (e *Experiment) amend(r Report) Report { return e.withContention(e.withDependence(r)) }

// report returns the final report on b.
func (e *Experiment) report(b *Subject) Report {
	r := e.amend(e.Rule.final(b, e.AllocTolerance))
	deciding := new(Report).clean(b.First)
	if r.Long.TimeDiffers {
		deciding = r.long
	}
	if t, _, _, _ := r.deciding(); t.N > 0 {
		r.Interval = new(interval(deciding))
	}
	contradiction := contradictsIdentity
	if !e.facts(b.Package).identical {
		r.Unreached, contradiction = r.Identical, contradictsReach
	}
	if b.exposure == unaffected && r.Verdict != Pass && len(b.First) > 0 {
		r.Notes = append(r.Notes, contradiction)
	}
	return r
}

// nested returns a report on each selected benchmark of a module that the patterns do not reach, and that the
// change may affect.
func (e *Experiment) nested() (reports []Report) {
	for _, dir := range slices.Sorted(maps.Keys(e.sides.Unreached)) {
		functions, _ := benchsource.Selected(e.sides.Unreached[dir], e.Targets[0].Bench, e.Skip) // Open has checked them
		for _, name := range functions {
			reports = append(reports, Report{Benchmark: Benchmark{Package: dir, Bench: name, CPUs: 1}, Verdict: Inconclusive,
				Reason: "-pkg misses its module: run the gate in it, and add -accept " + dir + " here"})
		}
	}
	return reports
}

// noteUnjudged names the remedy for verdicts without long samples and metrics without a direction.
func (e *Experiment) noteUnjudged(reports []Report) {
	unchecked, reported, shown := 0, map[string]bool{}, map[string]bool{}
	for _, r := range reports {
		if r.Long.Why == noTimeForLong {
			unchecked++
		}
		for _, m := range r.Metrics {
			if reported[benchout.TidyUnit(m.Unit)] = true; m.Verdict == Undecided && m.A != nil && !r.Identical {
				shown[m.Unit] = true
			}
		}
	}
	if unchecked > 0 {
		e.note(fmt.Sprintf("the budget had no room for long samples of %s, so periodic and one-time costs may be misjudged; about %v more would check them",
			format.Plural(unchecked, "benchmark"), time.Duration(unchecked)*clearLead*sliceCount*e.Long))
	}
	if len(shown) > 0 {
		e.note("not judged: " + format.First(slices.Sorted(maps.Keys(shown)), 8) +
			"; -better UNIT=lower or UNIT=higher judges a metric")
	}
	for _, unit := range slices.Sorted(maps.Keys(e.Better)) {
		if !reported[benchout.TidyUnit(unit)] {
			e.note("-better " + unit + " has no effect: no measured benchmark reports a custom metric of that name")
		}
	}
}

// allSkip reports whether every benchmark skips itself on each side that has it.
func (e *Experiment) allSkip() bool {
	for _, c := range e.candidates {
		if !c.has(skips) {
			return false
		}
	}
	return true
}

// accept applies [Options.Accept].
func (e *Experiment) accept(reports []Report, gaps []Gap) {
	for _, name := range e.Accept {
		used := slices.ContainsFunc(gaps, func(g Gap) bool { return g.Name == name })
		for i := range reports {
			if r := &reports[i]; r.named(name) && (r.Verdict == Fail || r.Verdict == Inconclusive) {
				r.Accepted, used = true, true
			}
		}
		if !used {
			e.note(fmt.Sprintf("-accept %s has no effect: no benchmark or gap of that name fails or is inconclusive", name))
		}
	}
}
