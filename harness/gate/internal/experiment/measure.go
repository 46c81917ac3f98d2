package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"xidlab/harness/gate/internal/build"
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
	tree, dir := e.sides.Trees[side], e.sides.Pair(b.Package).Sides[side].Dir
	return runner{
		path: e.sides.Binary(int(side), b.Package, layout), dir: dir,
		cpus: e.cpus(b), procs: b.CPUs, timeout: cmp.Or(e.Timeout, patience), now: e.Now,
		flags: tree.TestArgs(), env: tree.TestEnviron(dir), wrapper: tree.Wrapper(),
		startsProcesses: e.sides.Pair(b.Package).Starts || e.sides.Pair(b.Package).Access == build.HiddenAccess,
	}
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

// blame adds the side and the benchmark to an error. A failure of the
// benchmark itself also becomes the subject's Error.
func (e *Experiment) blame(b *Subject, err error) error {
	at, ok := errors.AsType[sideError](err)
	if !ok {
		return err
	}
	side := e.sides.Trees[at.side].Name
	if failure, ok := errors.AsType[*failedError](err); ok {
		e.log(b.String()+" in "+side, failure.printed)
		b.Error = side + ": " + failure.why + e.remedy(at.side == A)
	}
	return fmt.Errorf("%s: %v: %w", side, b.Benchmark, at.error)
}

// remedy returns the advice that follows a benchmark's failure. Skipping is none if the change causes the failure.
func (e *Experiment) remedy(onBase bool) string {
	switch {
	case e.Remedy != "":
		return "; " + e.Remedy
	case onBase:
		return skipHint
	}
	return ""
}

// measure does a slice; it is a [Config.Slice].
func (e *Experiment) measure(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
	if err := e.link(ctx, b.Package, layout); err != nil {
		return Slice{}, err
	}
	s, err := e.injected(b, side, b.count(b.Iterations), func(n int) (measurement, error) { return e.sample(ctx, b, side, layout, n) })
	if err != nil {
		return Slice{}, e.blame(b, sideError{side, err})
	}
	s.Disturbed, s.TookTurns = e.disturbance(b, s.footprint), e.tookTurns(b.Benchmark, s.load)
	return s.Slice, nil
}

// link builds a package in a link order, unless it is built already.
func (e *Experiment) link(ctx context.Context, path string, layout uint64) error {
	return e.sides.Build(ctx, []uint64{layout}, false, func(pkg string) bool { return pkg == path })
}

// buildConfirming builds every package in the link orders of the second phase.
func (e *Experiment) buildConfirming(ctx context.Context) error {
	return e.sides.Build(ctx, e.Confirm, false, everyPackage)
}

// count returns n, unless package testing chooses the iteration count.
func (b *Subject) count(n int) int {
	if b.ByTime {
		return byTime
	}
	return n
}

// injected takes a sample of n iterations, to which side B adds an injected slowdown. It
// omits the allocation counts if the sides' iteration counts may differ.
func (e *Experiment) injected(b *Subject, side Side, n int, run sampler) (measurement, error) {
	s, err := run(n)
	if side == B && n != byTime {
		s.Nanoseconds *= e.injection.ratio(b, n)
	}
	if b.ByTime {
		s.Allocs, s.Bytes = Unknown, Unknown
	}
	return s, err
}

const crowded = "other programs used its CPUs"

// disturbance returns why a sample of b does not count, or "".
func (e *Experiment) disturbance(b *Subject, used footprint) string {
	if e.Disturbed || b.Gross {
		return ""
	}
	// Steady load is in the baseline too, but threads that take turns do not contend.
	if b.CPUs > 1 && used.load.crowds(b.CPUs) {
		return crowded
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
		Slice: e.measure, Now: e.Now,

		longSlice: e.measureLong, calibrateLong: e.calibrateLong, tolerance: e.AllocTolerance, accepted: e.Accept,
		calibrate: func(ctx context.Context, b *Subject) error { return e.calibrate(ctx, b, 0) }, looked: e.looked,
		relink: e.Layouts > 1 && e.sides.Trees[B].LayoutMatters(), amend: e.amend,
	}
}
