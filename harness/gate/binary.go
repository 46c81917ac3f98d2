package gate

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A Binary is a test binary, as built by go test -c.
type Binary struct {
	Path string // path of the executable
	Dir  string // the package's directory, in which it runs
}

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

// List returns the leaf benchmarks that match the pattern, in the binary's order, and those that skip
// themselves. It runs each once.
func (b Binary) List(ctx context.Context, pkg, pattern string, procs int) (found []Benchmark, skipped []Skipped, err error) {
	p, err := runner{Binary: b, procs: procs, timeout: 10 * patience, now: time.Now}.pass(ctx, query{bench: pattern}, &budget{})
	for _, x := range p.entries {
		switch bench := (Benchmark{Package: pkg, Bench: x.name, CPUs: procs}); x.status {
		case works:
			found = append(found, bench)
		case skips:
			skipped = append(skipped, Skipped{bench, x.printed})
		default:
			return nil, nil, fmt.Errorf("%v: %s", bench, cmp.Or(x.printed, x.reason))
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w\n%s", pattern, err, printedBy(err))
	}
	return found, skipped, nil
}

func (b Binary) sampler(ctx context.Context, bench Benchmark, cpus []int) sampler {
	return func(n int) (measurement, error) {
		s, err := runner{Binary: b, cpus: cpus, procs: bench.CPUs, timeout: patience, now: time.Now}.sample(ctx, bench, iterations(n))
		if err != nil {
			err = fmt.Errorf("%v: %w", bench, err)
		}
		return s, err
	}
}

// Calibrate returns the iteration count at which the benchmark takes about the given time. It also
// returns how long the benchmark's process waits for a CPU when there is no external load (see
// [Usual]).
func (b Binary) Calibrate(ctx context.Context, bench Benchmark, cpus []int, slice time.Duration) (n int, usual Usual, err error) {
	run := b.sampler(ctx, bench, cpus)
	if n, err = ramp(run, slice, mostIterations); err != nil {
		return 0, usual, err
	}
	best, err := takeBaseline(run, n)
	return n, best.usual, err
}

// Slice takes one sample: it runs n iterations in a new process.
func (b Binary) Slice(ctx context.Context, bench Benchmark, cpus []int, n int, usual Usual, meant time.Duration) (Slice, error) {
	s, err := b.sampler(ctx, bench, cpus)(n)
	if err != nil {
		return Slice{}, err
	}
	s.Disturbed = Disturbance(s.Usage, usual, meant)
	return s.Slice, nil
}
