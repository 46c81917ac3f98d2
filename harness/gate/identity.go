package gate

import (
	"context"

	"xidlab/internal/format"
)

// markIdentical finds the packages whose binaries are equal. That excuses them from a full
// measurement, unless their data may differ.
func (e *Experiment) markIdentical(ctx context.Context) error {
	if !e.Identity || e.Base == "" {
		return nil
	}
	data, err := e.base.ChangedData(ctx)
	if err != nil {
		return err
	}
	for _, p := range e.sides.Pairs {
		f := e.facts(p.Path)
		switch f.identical, err = e.sides.Equal(ctx, p, e.First[0]); {
		case err != nil:
			return err
		case !f.identical:
		case e.Setup != "":
			e.note("equal binaries are measured in full, because -setup may give the sides different data")
		case len(data) > 0:
			e.note("equal binaries are measured in full, because they may read a changed file: " + format.First(data, 3))
		default:
			f.excused = true
		}
	}
	return nil
}

const contradictsIdentity = "measured in full: its binaries are equal, but its first samples did not agree"

// identicalPair returns the figures of an excused benchmark, or nil if its look contradicts the equal
// binaries. It may read a file that does not count as data.
func (e *Experiment) identicalPair(c *candidate) *[2]Slice {
	xs, worse := e.looked(c.Benchmark)
	if c.look.failed || worse && (len(xs) >= leastPairs || e.Rule.Tally(xs).Slowdown > beyondNoise) {
		return nil
	}
	if n := len(c.look.pairs); n > 0 {
		return &c.look.pairs[n-1]
	}
	return new(c.listed())
}
