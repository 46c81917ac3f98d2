package gate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/internal/format"
)

// A Result is the outcome of a gate run.
type Result struct {
	Schema     int           `json:"schema"`
	Verdict    Verdict       `json:"verdict"`
	Base       string        `json:"base"`   // the base, as the user named it
	Commit     string        `json:"commit"` // the commit that was used as the base
	Dirty      int           `json:"dirty"`  // number of uncommitted files in the working tree
	Rule       Rule          `json:"rule"`
	Seed       uint64        `json:"seed"` // the seed that reproduces the block orders and link orders
	Layouts    []uint64      `json:"layouts"`
	CPUs       []int         `json:"cpus"` // the CPUs pinned to; empty: unpinned
	Slice      time.Duration `json:"slice_ns"`
	Took       time.Duration `json:"took_ns"`
	Resumed    bool          `json:"resumed,omitempty"`
	Benchmarks []Report      `json:"benchmarks"`
	New        []Benchmark   `json:"new,omitempty"`     // benchmarks that only the working tree has
	Skipped    []Skipped     `json:"skipped,omitempty"` // benchmarks that are skipped at run time on both sides, and so were not compared
	Notes      []string      `json:"notes,omitempty"`

	Removed        []Benchmark        `json:"removed,omitempty"`         // benchmarks that only the base has
	NewNanos       map[string]float64 `json:"new_ns,omitempty"`          // one sample of ns/op for new benchmarks, by ID
	AllocTolerance float64            `json:"alloc_tolerance,omitempty"` // [Options.AllocTolerance], as a fraction
	Long           time.Duration      `json:"long_ns,omitempty"`         // [Options.Long]
	Repaired       []Benchmark        `json:"repaired,omitempty"`        // those of New that fail on the base
}

// ResultSchema is the version of [Result].
const ResultSchema = 1

// Result returns the final verdicts for s. No blocks may be added afterwards.
func (e *Experiment) Result(s *State) *Result {
	r := &Result{
		Schema: ResultSchema, Base: e.Base, Commit: e.Commit, Dirty: e.Dirty, Rule: e.Rule, Seed: e.Seed,
		Layouts: e.First, CPUs: e.CPUs, Slice: e.Slice, New: e.New, Skipped: e.Skipped,
		Removed: e.Removed, NewNanos: e.newNanos, AllocTolerance: e.AllocTolerance, Long: e.Long,
	}
	for _, b := range s.Subjects {
		if !e.candidate(b.Benchmark).repaired {
			r.Benchmarks = append(r.Benchmarks, e.report(b))
		}
	}
	r.Benchmarks = append(r.Benchmarks, e.unjudged...)
	for i := range r.Benchmarks {
		e.describeSource(&r.Benchmarks[i])
	}
	for _, b := range e.New {
		if e.candidate(b).repaired {
			r.Repaired = append(r.Repaired, b)
		}
	}
	e.accept(r.Benchmarks)
	e.noteUnjudged(r.Benchmarks)
	r.Notes = slices.Clone(e.Notes)
	r.Verdict = Overall(r.Benchmarks)
	if len(r.Benchmarks) == 0 && e.allSkip() {
		r.Verdict = Error
	}
	return r
}

// report returns the final report on b, which says if contention was not measured.
func (e *Experiment) report(b *Subject) Report {
	r := e.Rule.final(b, e.AllocTolerance)
	if b.equal && r.Verdict != Pass && len(b.First) > 0 {
		r.Notes = append(r.Notes, contradictsIdentity)
	}
	if r.Identical || slices.ContainsFunc(e.Targets, func(t Target) bool { return t.CPUs > 1 }) {
		return r
	}
	if concurrent := e.candidate(b.Benchmark).concurrent; concurrent && e.ContentionCPUs == 1 {
		r.Reason = strings.TrimPrefix(r.Reason+"; "+noContention, "; ")
	} else if !concurrent && e.facts(b.Package).goroutines[function(b.Bench)] {
		r.Notes = append(r.Notes, goroutinesOnOneCPU)
	}
	return r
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
		e.note("shown but not judged: " + format.First(slices.Sorted(maps.Keys(shown)), 8) + "; -better UNIT=lower or UNIT=higher judges a metric")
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

// Cause returns the first reason for a verdict of Error.
func (r *Result) Cause() string {
	for _, b := range r.Benchmarks {
		if b.Verdict == Error {
			return b.Benchmark.String() + ": " + b.Reason
		}
	}
	return "every benchmark is skipped at run time: provide what they need, or select others with -bench or -workload"
}
