package experiment

import (
	"math"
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

// A sideError is an error in running one side.
type sideError struct {
	side Side
	error
}

func (e sideError) Unwrap() error { return e.error }
