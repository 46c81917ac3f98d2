package experiment

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A Benchmark identifies a leaf benchmark: one that prints a result, instead of only running
// sub-benchmarks.
type Benchmark struct {
	Package string `json:"package"` // import path of the benchmark's package
	Bench   string `json:"bench"`   // the printed name without the "-N" suffix: BenchmarkX/size=4
	CPUs    int    `json:"cpus"`    // GOMAXPROCS, which is also the number of CPUs that the benchmark is pinned to
}

// ID returns an identifier that is unique within a run.
func (b Benchmark) ID() string { return b.Package + "." + b.String() }

// String returns the benchmark's printed name.
func (b Benchmark) String() string {
	name := cmp.Or(strings.TrimPrefix(b.Bench, "Benchmark"), b.Bench, "(package)")
	if b.CPUs > 1 {
		name += "-" + strconv.Itoa(b.CPUs)
	}
	return name
}

// pattern matches the benchmark and no other.
func (b Benchmark) pattern() string {
	parts := strings.Split(b.Bench, "/")
	for i, p := range parts {
		parts[i] = "^" + regexp.QuoteMeta(p) + "$"
	}
	return strings.Join(parts, "/")
}

// patience is the timeout where none is given.
const patience = 2 * time.Minute

// A Skipped is a benchmark that calls b.Skip.
type Skipped struct {
	Benchmark Benchmark `json:"benchmark"`
	Reason    string    `json:"reason,omitempty"` // in a [Result], it lacks the message of b.Skip
}
