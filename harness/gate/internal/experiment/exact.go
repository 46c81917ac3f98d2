package experiment

import (
	"fmt"
	"slices"
)

// An Exact compares the two sides on an allocation metric, which is counted and not timed.
type Exact struct {
	Unit   string  `json:"unit"` // "allocs/op" or "B/op"
	A      float64 `json:"a"`    // the value of side A, or its median if the samples vary
	B      float64 `json:"b"`    // the value of side B, or its median if the samples vary
	Exact  bool    `json:"exact"`
	Grew   bool    `json:"grew"`   // every sample of B exceeds every sample of A
	Shrank bool    `json:"shrank"` // every sample of B is below every sample of A
	// Tolerated is set if the metric grew by no more than [Options.AllocTolerance].
	Tolerated bool `json:"tolerated,omitempty"`
}

// exactBlocks is how many blocks it takes to compare counts. With 14 slices a
// side, the chance that all of one side are above all of the other is
// 1/C(28, 14), one in 40 million, if it is chance.
const exactBlocks = 7

// constantBlocks are enough for a count that is constant on each side, if no more blocks follow. A count
// that varies at random looks like that with a probability of at most 2^-12.
const constantBlocks = 3

// A count is an allocation metric.
type count struct {
	unit string
	of   func(Slice) float64
}

var counts = []count{
	{"allocs/op", func(s Slice) float64 { return s.Allocs }},
	{"B/op", func(s Slice) float64 { return s.Bytes }},
}

func (c count) compare(samples [2][]Slice, tolerance float64) (e Exact, known bool) {
	var values [2][]float64
	for side := range samples {
		values[side] = make([]float64, len(samples[side]))
		for i, s := range samples[side] {
			values[side][i] = c.of(s)
		}
	}
	a, b := values[A], values[B]
	if len(a) == 0 || len(b) == 0 || min(slices.Min(a), slices.Min(b)) == Unknown {
		return e, false
	}
	e = Exact{
		Unit: c.unit, A: median(a), B: median(b),
		Exact:  slices.Min(a) == slices.Max(a) && slices.Min(b) == slices.Max(b),
		Grew:   slices.Min(b) > slices.Max(a),
		Shrank: slices.Max(b) < slices.Min(a),
	}
	e.Tolerated = e.Grew && e.B-e.A <= tolerance*e.A
	return e, true
}

// allocatesMore reports whether either count grew beyond the tolerance.
func allocatesMore(samples [2][]Slice, tolerance float64) bool {
	return slices.ContainsFunc(counts, func(c count) bool {
		e, _ := c.compare(samples, tolerance)
		return e.fails()
	})
}

func (e Exact) fails() bool      { return e.Grew && !e.Tolerated }
func (e Exact) alwaysZero() bool { return e.Exact && e.A == 0 && e.B == 0 }

// String says how the metric changed.
func (e Exact) String() string {
	about := ""
	if !e.Exact {
		about = "about "
	}
	return fmt.Sprintf("%s%s → %s %s", about, plain(e.A), plain(e.B), e.Unit)
}
