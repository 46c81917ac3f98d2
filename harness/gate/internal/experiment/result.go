package experiment

import (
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
	Long           time.Duration      `json:"long_ns,omitempty"`         // [Options.Long]
	Repaired       []Benchmark        `json:"repaired,omitempty"`        // those of New that fail on the base
	Unmeasured     []Benchmark        `json:"unmeasured,omitempty"`      // the verdict does not cover these; see [Options.Optional]
	Gaps           []Gap              `json:"gaps,omitempty"`            // the parts of the change that no benchmark can show
}

// ResultSchema is the version of [Result].
const ResultSchema = 1

// Cause returns the first reason for a verdict of Error.
func (r *Result) Cause() string {
	for _, b := range r.Benchmarks {
		if b.Verdict == Error {
			return b.Benchmark.String() + ": " + b.Reason
		}
	}
	return "every benchmark is skipped at run time: provide what they need, or select others with -bench or -workload"
}

// A Profile shows where a failing benchmark's cost grew.
type Profile struct {
	Unit  string    `json:"unit"`  // of the costs: "ns/op" of CPU time, "B/op" or "allocs/op"
	Files [2]string `json:"files"` // each side's profile, for go tool pprof
	Grew  []Growth  `json:"grew"`  // the largest first
}

// A Growth is a function whose cost grew. That includes its calls of code outside the repository.
type Growth struct {
	Function string  `json:"function"`
	Callee   string  `json:"callee,omitempty"` // the call that accounts for most of the growth
	File     string  `json:"file,omitempty"`   // from the top of the repository
	Line     int     `json:"line,omitempty"`
	A        float64 `json:"a"`
	B        float64 `json:"b"`
	Was      string  `json:"was,omitempty"` // its name in the base, if that differs
	// Unchanged is set if its code is the same. The entry of the changed caller then includes its cost.
	Unchanged bool `json:"unchanged,omitempty"`
}
