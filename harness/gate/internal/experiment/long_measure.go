package experiment

import (
	"context"
	"errors"
	"time"
)

// longSampler runs a side for long. A failure counts against the working tree only if the base
// survives the same count, because a benchmark may be written for a short -benchtime. A timeout
// does not replace a FAIL that counts, because a slower side can far exceed its estimate under load.
func (e *Experiment) longSampler(ctx context.Context, b *Subject, side Side, layout uint64) sampler {
	return func(n int) (measurement, error) {
		s, err := e.injected(b, side, n, func(n int) (measurement, error) { return e.longSample(ctx, b, side, layout, n) })
		onBase := err
		if failure, failed := errors.AsType[*failedError](err); failed && side == B {
			if failure.hung > 0 && !e.Config().accepts(b.Benchmark) && e.report(b).Verdict == Fail {
				b.Long.Obstacle = "a long one fails in the working tree (" + failure.why + ")"
				return s, errObstacle
			}
			_, onBase = e.longSample(ctx, b, A, layout, n)
		}
		if failure, ok := errors.AsType[*failedError](onBase); ok {
			b.Long.Obstacle = "a long one fails on the base (" + failure.why + ")"
			e.log(b.String()+" in "+e.sides.Trees[A].Name, failure.printed)
			return s, errObstacle
		}
		return s, err
	}
}

func (e *Experiment) longSample(ctx context.Context, b *Subject, side Side, layout uint64, n int, args ...string) (measurement, error) {
	r := e.runner(side, b.Benchmark, layout)
	r.timeout += 2 * b.longCost()
	if n == byTime {
		return r.sample(ctx, b.Benchmark, b.Long.Length.String(), args...)
	}
	return r.sample(ctx, b.Benchmark, iterations(n), args...)
}

func (e *Experiment) calibrateLong(ctx context.Context, b *Subject) error {
	return e.blame(b, b.calibrateLong([2]sampler{e.longSampler(ctx, b, A, e.First[0]), e.longSampler(ctx, b, B, e.First[0])}))
}

func (e *Experiment) measureLong(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
	if err := e.link(ctx, b.Package, layout); err != nil {
		return Slice{}, err
	}
	s, err := e.longSampler(ctx, b, side, layout)(b.count(b.Long.Iterations))
	if err != nil {
		return Slice{}, e.blame(b, sideError{side, err})
	}
	if !e.Disturbed && !b.Gross {
		s.Disturbed = b.longDisturbance(s.footprint)
	}
	s.TookTurns = e.tookTurns(b.Benchmark, s.load)
	return s.Slice, nil
}

// longDisturbance is [Disturbance] for a long sample. The short baseline lacks the waits that a
// benchmark causes itself later on, so other programs must also have taken a tenth of a CPU.
func (b *Subject) longDisturbance(used footprint) string {
	if used.load.available > 0 && used.load.free() > float64(b.CPUs)-0.1 {
		return ""
	}
	usual := b.Usual
	if usual.RunDelay != Unknown && b.Cost > 0 {
		usual.RunDelay = time.Duration(float64(usual.RunDelay) * float64(b.Long.Cost) / float64(b.Cost))
	}
	if b.CPUs > 1 && used.load.crowds(b.CPUs) {
		return crowded
	}
	return Disturbance(used.Usage, usual, b.Long.Cost/sliceCount)
}
