package plot

import (
	"cmp"
	"math"
	"slices"

	"xidlab/harness/verdict"
	"xidlab/internal/parameter"
)

// A valueAxis has a place for each value of a parameter.
type valueAxis struct {
	values []string
	places []float64
	log    bool
	words  bool // the values are categories, and have no places
	note   string
}

// newValueAxis is logarithmic for positive numbers with a wide range, and linear for other numbers. It spaces the
// values evenly if two would be too close for their labels.
func newValueAxis(sweeps []verdict.Sweep) (a valueAxis) {
	for _, w := range sweeps {
		a.values = append(a.values, w.Values()...)
	}
	numbers := true
	number := func(value string) float64 {
		x, ok := parameter.Number(value)
		numbers = numbers && ok
		return x
	}
	slices.SortFunc(a.values, func(v, w string) int {
		return cmp.Or(cmp.Compare(number(v), number(w)), cmp.Compare(v, w))
	})
	a.values = slices.Compact(a.values)
	if a.words = !numbers; a.words {
		return a
	}
	for _, value := range a.values {
		a.places = append(a.places, number(value))
	}
	least, most := a.places[0], slices.Max(a.places)
	a.log = least > 0 && most >= 8*least && !sweeps[0].Percent
	crowded := false
	for i, x := range a.places[1:] {
		gap := (x - a.places[i]) / (most - least)
		if a.log {
			gap = math.Log(x/a.places[i]) / math.Log(most/least)
		}
		crowded = crowded || !(gap >= tickRoom(len(sweeps)))
	}
	if crowded {
		a.note = " The x axis is not to scale."
		for i := range a.places {
			a.places[i], a.log = float64(i), false
		}
	}
	return a
}
