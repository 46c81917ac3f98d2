package gate

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// cpus are those that a benchmark is pinned to: the last ones. On the first of a
// machine are most interrupts; and where others are siblings of a core, the last
// ones are of different cores still.
func (e *Experiment) cpus(b Benchmark) []int {
	return e.CPUs[max(len(e.CPUs)-b.CPUs, 0):]
}

// Start returns a state with no blocks: every benchmark with as many iterations as
// take one slice on the base. One that prints no time there has no verdict but
// Inconclusive, and does not keep the others from theirs.
func (e *Experiment) Start(ctx context.Context) (*State, error) {
	s := &State{Schema: StateSchema, Seed: e.Seed}
	if err := e.warmUp(ctx); err != nil {
		return nil, err
	}
	for _, b := range e.Benchmarks {
		base := e.binary(A, b.Package, e.First[0])
		n, usual, err := base.Calibrate(ctx, b, e.cpus(b), e.Slice)
		if without := new(noTimeError); errors.As(err, &without) {
			s.Subjects = append(s.Subjects, &Subject{Benchmark: b, Untimed: noTime})
			continue
		}
		if err != nil {
			return nil, err
		}
		s.Subjects = append(s.Subjects, &Subject{Benchmark: b, Iterations: n, Usual: usual})
	}
	return s, nil
}

// warmUp starts every binary of the first phase once, so that none pays for a cold
// file in its first block.
func (e *Experiment) warmUp(ctx context.Context) error {
	for _, layout := range e.First {
		for _, p := range e.packages {
			for side, pkg := range p.sides {
				if pkg.path == "" {
					continue
				}
				if _, _, err := e.binary(Side(side), p.path, layout).run(ctx, nil, 1, "^$", "1x", patience); err != nil {
					return fmt.Errorf("%s: %s: %w", e.trees[side].name, p.path, err)
				}
			}
		}
	}
	return nil
}

// measure does a slice; it is a [Config.Slice].
func (e *Experiment) measure(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
	n, more := b.Iterations, e.Slow[b.ID()]
	if side == B {
		n += more
	}
	s, err := e.binary(side, b.Package, layout).Slice(ctx, b.Benchmark, e.cpus(b.Benchmark), n, b.Usual, e.Slice)
	if err != nil {
		return s, fmt.Errorf("%s: %w", e.trees[side].name, err)
	}
	s.Nanoseconds *= float64(n) / float64(b.Iterations)
	if e.Disturbed {
		s.Disturbed = ""
	}
	if more > 0 {
		s.Allocs, s.Bytes = Unknown, Unknown
	}
	return s, nil
}

// Config is how the experiment is run, but for its budget, saving and progress.
func (e *Experiment) Config() *Config {
	return &Config{
		Rule: e.Rule, Seed: e.Seed, Layouts: e.First, Confirm: e.Confirm,
		Slice: e.measure, Prepare: func(ctx context.Context) error { return e.build(ctx, e.Confirm) },
		Now: time.Now,
	}
}
