package experiment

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

// removeOnce removes such a cost from the x of long blocks, and reports whether there was one. It leaves a twofold
// slowdown as it is, because the noise in so large a cost could hide a regression.
//
// The base's cost per operation is scale times as high in a short sample as in a long one. Slowdowns are shares of
// those costs. If a growing set takes 100 ns in short samples and 400 ns in long ones, then +80 % and +20 % are the same
// 80 ns, which every call pays.
func (a assessment) removeOnce(out *Report, short Tally, scale float64, xs []float64) bool {
	long := a.rule.Tally(xs).Slowdown
	once := a.subject.paidOnce(short.Slowdown*scale, long)
	if once <= 0 || long < a.rule.Threshold || long >= 1 {
		return false
	}
	for i := range xs {
		xs[i] += math.Log1p(long-once) - math.Log1p(long)
	}
	out.Notes = []string{onceNote}
	return true
}

// withoutOnce removes such a cost from a count of the long samples. Package testing rounds counts down, so the true
// growth may be higher by one, and the true difference between short and long samples too. The base's own fraction of
// a byte can also add one: 7.9 and 8.1 read as 7 → 8 B/op.
func (a assessment) withoutOnce(out *Report, short, long Exact) Exact {
	most, growth, bytes := short.B-short.A+2, long.B-long.A, long.Unit == "B/op"
	once, least := a.subject.paidOnce(most, growth+1), max(growth-1, 0.1) // paidOnce returns 0 for no such cost
	shrank := short.B-short.A > growth+2                                  // by more than rounding explains
	rounded := bytes && long.A > 0 && shrank && a.subject.paidOnce(most, least) == least
	if long.fails() && (once > 0 || rounded) {
		if growth = math.Ceil(growth - once); growth < 0 || rounded || bytes && growth == 1 {
			growth = 0
		}
		long.B, long.Grew, out.Notes = long.A+growth, growth > 0, []string{onceNote}
		long.Tolerated = long.Grew && growth <= a.tolerance*long.A
	}
	return long
}
