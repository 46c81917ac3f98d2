package gate

import "math"

const onceNote = "a cost that each process pays only once has grown, and is not counted"

// paidOnce takes the growth per operation in short and in long samples, and returns the part of the latter that each
// process pays only once.
//
// A table of 1 MB that is built on first use adds 50 B/op to 20,000 iterations, and 2 B/op to 500,000. The totals are
// equal, so the further iterations cost nothing. A cost that recurs in a long sample at least doubles the total. The
// result is therefore 0 unless the part is half of the growth. It is also 0 if the samples are too alike to tell.
func (b *Subject) paidOnce(short, long float64) float64 {
	further := float64(b.Long.Iterations)/float64(b.Iterations) - 1
	if once := (short - long) / further; further >= 2 && once >= long/2 {
		return min(once, long)
	}
	return 0
}

// onceX returns by how much such a cost raises the x of long blocks. It returns 0 for a twofold slowdown, because the
// noise in that cost could hide a regression.
func (a assessment) onceX(short float64, xs []float64) float64 {
	long := a.rule.Tally(xs).Slowdown
	if long < a.rule.Threshold || long >= 1 {
		return 0
	}
	return math.Log((1 + long) / (1 + long - a.subject.paidOnce(short, long)))
}

// lowered subtracts by from each x, in place.
func lowered(xs []float64, by float64) []float64 {
	for i := range xs {
		xs[i] -= by
	}
	return xs
}

// withoutOnce removes such a cost from a count of the long samples. Package testing rounds counts down, so the true
// growth may be higher by one, and the true difference between short and long samples too.
func (a assessment) withoutOnce(short, long Exact) Exact {
	growth := long.B - long.A
	if once := a.subject.paidOnce(short.B-short.A+2, growth+1); long.fails() && once > 0 {
		if growth = math.Ceil(growth - once); growth < 0 || growth == 1 && long.Unit == "B/op" {
			growth = 0 // the base's own fraction of a byte can add one
		}
		long.B, long.Grew, long.Tolerated = long.A+growth, growth > 0, growth > 0 && growth <= a.tolerance*long.A
	}
	return long
}
