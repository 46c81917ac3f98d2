package experiment

import (
	"context"
	"errors"
	"slices"
	"time"

	"xidlab/harness/gate/internal/benchout"
)

// Start calls [Experiment.Calibrate] and returns a state in which no blocks have been measured yet. A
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

// Calibrate looks briefly at all benchmarks, calibrates those that still need it, and times those that
// only the working tree has. If the budget is too small to decide all, it leaves the calibration of
// each to [Run]. Start calls it; call it directly for a resumed state.
func (e *Experiment) Calibrate(ctx context.Context, s *State) error {
	for _, b := range s.Subjects {
		if b.Error != "" { // its cause may be gone, or the timeout longer
			b.Error, b.Uncalibrated = "", b.Iterations == 0
		}
		if b.Uncalibrated {
			b.Cost = e.blockCost(e.candidate(b.Benchmark))
		}
		if b.Long.Length != e.Long {
			b.Long = LongSamples{Length: e.Long}
		}
		b.Long.Obstacle = ""
		b.Identical, b.exposure, b.optional = nil, e.candidate(b.Benchmark).exposure, e.optional(b.Benchmark)
	}
	scarce := !e.affordable(2 * s.round())
	if e.Base != "" && (len(s.Subjects) != 1 || s.Subjects[0].exposure == unaffected) {
		if err := e.lookAtAll(ctx, scarce); err != nil {
			return err
		}
	}
	reserve := e.Left() / 3
	for _, b := range s.Subjects {
		c := e.candidate(b.Benchmark)
		if b.exposure == unaffected && b.Uncalibrated {
			b.Identical = e.identicalPair(c)
		}
		later := scarce || b.optional || e.Reach && b.exposure != direct
		if !b.Uncalibrated {
			e.markDependent(ctx, c)
		} else if b.Identical == nil && !later && e.affordable(b.Cost) {
			if err := e.calibrate(ctx, b, reserve); err != nil {
				return err
			}
		}
	}
	e.advise(s.round())
	return e.timeNew(ctx, max(reserve, leastBlocks*s.round()))
}

// round estimates the duration of one block of each changed and required benchmark that has none yet.
func (s *State) round() (sum time.Duration) {
	for _, b := range s.Subjects {
		if b.exposure != unaffected && !b.optional && b.Error == "" && b.Untimed == "" && len(b.First) == 0 {
			sum += b.Cost
		}
	}
	return sum
}

func (e *Experiment) calibrate(ctx context.Context, b *Subject, reserve time.Duration) error {
	// The costs that a self-test injects need a fixed count.
	parallel := e.Base != "" && b.CPUs > 1 && e.candidate(b.Benchmark).runParallel
	var run [2]sampler
	var last [2][]Slice
	for side := range run {
		run[side] = func(n int) (measurement, error) {
			s, err := e.sampler(ctx, b, Side(side), reserve)(n)
			last[side] = []Slice{s.Slice}
			return s, err
		}
	}
	err := b.calibrate(run, e.Slice, parallel)
	if err == nil {
		b.Units = e.judgedUnits(b.Benchmark, last[A][0])
		b.Rounded = mayBeRounding(last, e.AllocTolerance) && e.onlyRounding(ctx, b, last[B][0])
		e.markDependent(ctx, e.candidate(b.Benchmark))
	}
	if b.Uncalibrated = errors.Is(err, errTimeUp) || ctx.Err() != nil; b.Uncalibrated {
		return ctx.Err()
	}
	if err == (sideError{A, errNoTime}) {
		b.Untimed = noTime
		return nil
	}
	if err := e.blame(b, err); b.Error == "" {
		b.Uncalibrated = err != nil
		return err
	}
	if at, _ := errors.AsType[sideError](err); at.side == A {
		return e.markLateRepair(ctx, b, printedBy(at.error), reserve)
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
			e.unjudged = append(e.unjudged, e.Rule.assess(b, 0, false))
		}
	}
	return nil
}

// judgedUnits returns the metrics of the base's sample that have a direction.
func (e *Experiment) judgedUnits(b Benchmark, base Slice) (judged map[string]Unit) {
	for name := range base.custom() {
		declared := e.facts(b.Package).units[benchout.TidyUnit(name)]
		unit := Unit{Direction(declared.Better), declared.Exact}
		for given, better := range e.Better {
			if benchout.TidyUnit(given) == benchout.TidyUnit(name) {
				unit.Better = better
			}
		}
		if unit.Better == "" {
			continue
		}
		if judged == nil {
			judged = map[string]Unit{}
		}
		judged[name] = unit
	}
	return judged
}
