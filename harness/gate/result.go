package gate

import (
	"slices"
	"strings"
	"time"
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
}

// ResultSchema is the version of [Result].
const ResultSchema = 1

// Result returns the final verdicts for s. No blocks may be added afterwards.
func (e *Experiment) Result(s *State) *Result {
	r := &Result{
		Schema: ResultSchema, Base: e.Base, Commit: e.Commit, Dirty: e.Dirty, Rule: e.Rule, Seed: e.Seed,
		Layouts: e.First, CPUs: e.CPUs, Slice: e.Slice, New: e.New, Skipped: e.Skipped,
		Removed: e.Removed, NewNanos: e.newNanos, AllocTolerance: e.AllocTolerance, Notes: slices.Clone(e.Notes),
	}
	oneCPU := e.ContentionCPUs == 1 && !slices.ContainsFunc(e.Targets, func(t Target) bool { return t.CPUs > 1 })
	for _, b := range s.Subjects {
		report := e.Rule.final(b, e.AllocTolerance)
		if oneCPU && e.candidate(b.Benchmark).concurrent {
			report.Reason = strings.TrimPrefix(report.Reason+"; "+noContention, "; ")
		}
		r.Benchmarks = append(r.Benchmarks, report)
	}
	r.Benchmarks = append(r.Benchmarks, e.unjudged...)
	r.Verdict = Overall(r.Benchmarks)
	if len(r.Benchmarks) == 0 && e.allSkip() {
		r.Verdict = Error
	}
	return r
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
