package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
)

// cpus are those that a benchmark is pinned to: the last ones. On the first of a
// machine are most interrupts; and where others are siblings of a core, the last
// ones are of different cores still.
func (e *Experiment) cpus(b Benchmark) []int {
	return e.CPUs[max(len(e.CPUs)-b.CPUs, 0):]
}

// candidate returns what the listing found out about b.
func (e *Experiment) candidate(b Benchmark) *candidate {
	return cmp.Or(e.candidates[b], &candidate{Benchmark: b})
}

func (e *Experiment) runner(side Side, b Benchmark, layout uint64) runner {
	return runner{e.binary(side, b.Package, layout), e.cpus(b), b.CPUs, cmp.Or(e.Timeout, patience), e.Now}
}

// sample runs n iterations of one side.
func (e *Experiment) sample(ctx context.Context, b *Subject, side Side, layout uint64, n int) (measurement, error) {
	r := e.runner(side, b.Benchmark, layout)
	r.timeout += e.blockCost(e.candidate(b.Benchmark)) // TestMain, set-up and the slice are known to end
	if n == byTime {
		return r.sample(ctx, b.Benchmark, e.Slice.String())
	}
	return r.sample(ctx, b.Benchmark, iterations(n))
}

// A sideError is an error in running one side.
type sideError struct {
	side Side
	error
}

func (e sideError) Unwrap() error { return e.error }

// blame adds the side and the benchmark to an error. With KeepGoing, a failure of the
// benchmark itself also becomes the subject's Error.
func (e *Experiment) blame(b *Subject, err error) error {
	at, ok := errors.AsType[sideError](err)
	if !ok {
		return err
	}
	side := e.trees[at.side].name
	if failure, ok := errors.AsType[*failedError](err); ok && e.KeepGoing {
		b.Error = side + ": " + failure.why + skipHint
	}
	return fmt.Errorf("%s: %v: %w", side, b.Benchmark, at.error)
}

// measure does a slice; it is a [Config.Slice].
func (e *Experiment) measure(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
	// Without Config.Prepare, a confirmation links only the package that needs it.
	if err := e.buildPackages(ctx, []uint64{layout}, func(p pair) bool { return p.path == b.Package }); err != nil {
		return Slice{}, err
	}
	n, more := b.Iterations, e.Slow[b.ID()]
	if side == B {
		n += more
	}
	if b.ByTime {
		n = byTime
	}
	s, err := e.sample(ctx, b, side, layout, n)
	if err != nil {
		return Slice{}, e.blame(b, sideError{side, err})
	}
	if n != b.Iterations && !b.ByTime {
		s.Nanoseconds *= float64(n) / float64(b.Iterations)
	}
	s.Disturbed = e.disturbance(b, s.footprint)
	if more > 0 || b.ByTime {
		s.Allocs, s.Bytes = Unknown, Unknown
	}
	return s.Slice, nil
}

// disturbance returns why a sample of b does not count, or "".
func (e *Experiment) disturbance(b *Subject, used footprint) string {
	if e.Disturbed || b.Gross {
		return ""
	}
	// Steady load is in the baseline too, but threads that take turns do not contend.
	if b.CPUs > 1 && used.load.crowds(b.CPUs) {
		return "other programs used its CPUs"
	}
	why := Disturbance(used.Usage, b.Usual, max(e.Slice, b.Cost/sliceCount))
	if e.candidate(b.Benchmark).waits.selfInflicted(why != "", used.load) {
		return ""
	}
	return why
}

// Config returns the run configuration of the experiment, without Budget, Save and Progress.
func (e *Experiment) Config() *Config {
	return &Config{
		Rule: e.Rule, Seed: e.Seed, Layouts: e.First, Confirm: e.Confirm,
		Slice: e.measure, Prepare: func(ctx context.Context) error { return e.build(ctx, e.Confirm) },
		Now: e.Now,
	}
}
