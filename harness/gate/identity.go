package gate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"
)

// markIdentical finds the packages whose binaries and data are equal.
func (e *Experiment) markIdentical(ctx context.Context) (err error) {
	if !e.Identity || e.Base == "" {
		return nil
	}
	for _, p := range e.sides.Pairs {
		if e.facts(p.Path).identical, err = e.sides.Equal(ctx, p, e.First[0]); err != nil {
			return err
		}
	}
	return nil
}

// screenIdentical screens each benchmark of those packages. One that does not pass its screen is
// measured in full, and half of the budget is reserved for that.
func (e *Experiment) screenIdentical(ctx context.Context, s *State) error {
	var due []*Subject
	reserve := e.Left() / 2
	limit := time.Duration(0) // the first pairs may use the reserve, unless changed packages need it
	for _, b := range s.Subjects {
		b.Identical = nil // the data may have changed since an interruption
		if b.equal = e.facts(b.Package).identical; !b.equal {
			limit = reserve
		} else if b.Uncalibrated {
			due = append(due, b)
		}
	}
	for i, b := range due {
		// Most screens end early, so one may take several times its part of the time.
		share := (e.Left() - reserve) / time.Duration(max((len(due)-i)/4, 1))
		sc := screen{
			rule: e.Rule, tolerance: e.AllocTolerance, slice: e.Slice, share: share,
			units: func(base Slice) map[string]Unit { return e.judgedUnits(b.Benchmark, base) },
		}
		agree, err := sc.run([2]sampler{e.sampler(ctx, b, A, limit), e.sampler(ctx, b, B, limit)})
		_, failed := errors.AsType[*failedError](err)
		switch {
		case agree:
			b.Identical = &[2]Slice{medianSlice(sc.samples[A]), medianSlice(sc.samples[B])}
		case err != nil && !failed && err != errTimeUp: // calibration reports those
			return err
		}
	}
	return nil
}

const contradictsIdentity = "measured in full: its binaries are equal, but its first samples did not agree"

// medianSlice returns the sample whose time is in the middle.
func medianSlice(samples []Slice) Slice {
	return slices.SortedFunc(slices.Values(samples), func(x, y Slice) int { return cmp.Compare(x.Nanoseconds, y.Nanoseconds) })[len(samples)/2]
}
