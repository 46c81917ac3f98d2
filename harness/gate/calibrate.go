package gate

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"
)

const (
	mostIterations = 1_000_000_000 // the limit of package testing
	calibrations   = 2             // samples of each side that make its baseline
	grossSlowdown  = 3             // see [Subject.Gross]
	leastNanos     = 1e-4          // below it, too few digits are printed: the body ignores b.N
	byTime         = 0             // as an iteration count: as many as fill a slice
)

// A sampler runs one side of one benchmark for n iterations.
type sampler func(n int) (measurement, error)

// ramp returns how many iterations, up to most, make a sample of about one slice. It
// raises the count in steps, because the side may be slower than the other by any factor.
func ramp(run sampler, slice time.Duration, most int) (int, error) {
	shortest, startup := math.Inf(1), math.Inf(1) // of the timed part and of the rest of a process
	for n := 1; ; {
		s, err := run(n)
		if err != nil {
			return 0, err
		}
		if s.Nanoseconds < leastNanos {
			return 0, errNoTime
		}
		timed := s.Nanoseconds * float64(n)
		untimed := max(float64(s.wall)-timed, 0)
		shortest, startup = min(shortest, timed), min(startup, untimed)

		// Set-up inside the timer would hide the loop. Until the time proves proportional
		// to n, aim at five times the shortest run, up to the second that go test takes.
		goal := float64(slice)
		if n == 1 || s.Nanoseconds < 0.7*shortest {
			goal = max(goal, min(5*shortest, float64(time.Second)))
		}
		factor := goal / timed

		// Untimed work may grow with n too: under StopTimer, or in a sibling X/a that runs
		// before X/a/b. It limits n, but at least 20 µs are timed. A small increase may be noise.
		limit := max(8*float64(slice), float64(250*time.Millisecond), 2*startup)
		if extra := untimed - startup; extra > limit/8 {
			factor = min(factor, max(limit/extra, 20e3/timed))
		}
		next := max(int(min(float64(n)*min(factor, 100)+0.5, float64(most))), 1)
		if factor < 1.5 || next == n {
			return next, nil
		}
		n = next
	}
}

// A baseline is the best of some samples of one side.
type baseline struct {
	usual        Usual
	nanos, bytes float64
	wall         time.Duration
}

func takeBaseline(run sampler, n int) (baseline, error) {
	b := baseline{Usual{RunDelay: Unknown, CoRun: Unknown}, math.Inf(1), math.Inf(1), math.MaxInt64}
	for range calibrations {
		s, err := run(n)
		if err != nil {
			return b, err
		}
		b.usual.learn(s.Usage)
		b.nanos, b.bytes, b.wall = min(b.nanos, s.Nanoseconds), min(b.bytes, s.Bytes), min(b.wall, s.wall)
	}
	return b, nil
}

func takeBaselines(run [2]sampler, n int) (best [2]baseline, err error) {
	for side := range best {
		if best[side], err = takeBaseline(run[side], n); err != nil {
			return best, sideError{Side(side), err}
		}
	}
	return best, nil
}

// calibrate chooses the work and the disturbance limits of a subject from both sides. It
// gives both the same, before the first coin is thrown, so it cannot favour one.
func (b *Subject) calibrate(run [2]sampler, slice time.Duration, parallel bool) error {
	base, err := ramp(run[A], slice, mostIterations)
	if err != nil {
		return sideError{A, err}
	}
	work, err := ramp(run[B], slice, base)
	if err == errNoTime && base == mostIterations { // the base ignores b.N too
		return sideError{A, err}
	}
	if err != nil {
		return sideError{B, err}
	}
	n := min(base, 2*work-1) // a sample of the working tree takes less than two slices, or one iteration
	best, err := takeBaselines(run, n)
	if err != nil {
		return err
	}
	// Unequal counts would distort allocations, and untimed work has no bound by time.
	tiny := func(side Side) bool {
		return best[side].nanos < 1000 && best[side].bytes == 0 && best[side].nanos*float64(n) > float64(slice/8)
	}
	if parallel && tiny(A) && tiny(B) {
		timed, err := takeBaselines(run, byTime)
		if err != nil {
			return err
		}
		// After a slow first iteration, package testing would stop before the loop counts.
		if timed[A].nanos < 1.5*best[A].nanos && timed[B].nanos < 1.5*best[B].nanos {
			b.ByTime, best = true, timed
		}
	}
	b.Iterations = n
	b.Usual = Usual{RunDelay: max(best[A].usual.RunDelay, best[B].usual.RunDelay), CoRun: min(best[A].usual.CoRun, best[B].usual.CoRun)}
	b.Cost = 2 * (best[A].wall + best[B].wall)
	b.Gross = best[B].nanos >= grossSlowdown*best[A].nanos
	return nil
}

// Start calibrates the benchmarks and returns a state in which no blocks have been measured yet. A
// benchmark is inconclusive if it prints no time on the base, or if the budget is too small for
// it.
func (e *Experiment) Start(ctx context.Context) (*State, error) {
	s := &State{Schema: StateSchema, Seed: e.Seed}
	for _, b := range e.Benchmarks {
		s.Subjects = append(s.Subjects, &Subject{Benchmark: b, Uncalibrated: true})
	}
	if err := e.Calibrate(ctx, s); err != nil {
		return nil, err
	}
	return s, nil
}

// Calibrate calibrates the benchmarks that still need it, cheapest first, and times the benchmarks
// that only the working tree has. It leaves a third of the remaining budget for measuring blocks.
// Start calls it; call it directly for a resumed state.
func (e *Experiment) Calibrate(ctx context.Context, s *State) error {
	if err := e.screenIdentical(ctx, s); err != nil {
		return err
	}
	reserve := e.Left() / 3
	estimate := func(b *Subject) time.Duration { return cmp.Or(b.Cost, e.blockCost(e.candidate(b.Benchmark))) }
	var round time.Duration
	for _, b := range slices.SortedStableFunc(slices.Values(s.Subjects), func(x, y *Subject) int { return cmp.Compare(estimate(x), estimate(y)) }) {
		if b.Error != "" { // its cause may be gone, or the timeout longer
			b.Error, b.Uncalibrated = "", b.Iterations == 0
		}
		if b.Identical != nil {
			continue
		}
		if b.Long.Length != e.Long {
			b.Long = LongSamples{Length: e.Long}
		}
		if b.Uncalibrated && e.affordable(estimate(b)) {
			if err := e.calibrate(ctx, b, reserve); err != nil {
				return err
			}
		}
		if b.Error == "" && b.Untimed == "" && len(b.First) == 0 {
			round += estimate(b)
		}
	}
	e.advise(round)
	return e.timeNew(ctx, max(reserve, leastBlocks*round))
}

func (e *Experiment) calibrate(ctx context.Context, b *Subject, reserve time.Duration) error {
	// A self-test injects iterations, so it needs a fixed count.
	parallel := e.Base != "" && b.CPUs > 1 && e.candidate(b.Benchmark).runParallel
	base := func(n int) (measurement, error) {
		s, err := e.sampler(ctx, b, A, reserve)(n)
		b.Units = e.judgedUnits(b.Benchmark, s.Slice)
		return s, err
	}
	err := b.calibrate([2]sampler{base, e.sampler(ctx, b, B, reserve)}, e.Slice, parallel)
	if b.Uncalibrated = errors.Is(err, errTimeUp); b.Uncalibrated {
		return nil
	}
	if err == (sideError{A, errNoTime}) {
		b.Untimed = noTime
		return nil
	}
	if err := e.blame(b, err); b.Error == "" {
		return err
	}
	if at, _ := errors.AsType[sideError](err); at.side == A {
		return e.markLateRepair(ctx, b, reserve)
	}
	return nil
}

// sampler returns a sampler that stops when only reserve is left of the budget.
func (e *Experiment) sampler(ctx context.Context, b *Subject, side Side, reserve time.Duration) sampler {
	return func(n int) (measurement, error) {
		if e.Left() <= reserve {
			return measurement{}, errTimeUp
		}
		s, err := e.sample(ctx, b, side, e.First[0], n)
		e.budget.excuse(err)
		return s, err
	}
}

// timeNew takes one sample of each new benchmark. One that fails becomes an error, because
// it would break the base of the next change.
func (e *Experiment) timeNew(ctx context.Context, reserve time.Duration) error {
	if !e.KeepGoing {
		return nil
	}
	e.newNanos = map[string]float64{}
	for _, name := range slices.Clone(e.New) {
		if e.candidate(name).has(skips) {
			continue
		}
		b := &Subject{Benchmark: name}
		run := e.sampler(ctx, b, B, reserve)
		var s measurement
		n, err := ramp(run, e.Slice, mostIterations)
		if err == nil {
			s, err = run(n)
		}
		switch err {
		case nil:
			e.newNanos[name.ID()] = s.Nanoseconds
		case errTimeUp, errNoTime:
		default:
			if err := e.blame(b, sideError{B, err}); b.Error == "" {
				return err
			}
			e.New = slices.DeleteFunc(e.New, func(x Benchmark) bool { return x == name })
			e.unjudged = append(e.unjudged, e.Rule.Report(b))
		}
	}
	return nil
}
