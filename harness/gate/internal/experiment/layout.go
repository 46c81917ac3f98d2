package experiment

import (
	"math"
	"slices"
)

// The most link orders of a phase, as multiples of the given ones.
const ordersIfUnclear, ordersIfSlower = 3, 8

// layout returns the link order of the next block of a phase.
//
// Each order shifts each side's time, so blocks that share one are not independent. One run in sixteen draws four
// orders that all favour the working tree, and more blocks in those orders only repeat that error. But linking takes
// longer than a block. So with relink, the orders take turns only while no block comes near twice the threshold.
// Otherwise each block gets a new order, and a benchmark that looks slower gets the most. TestLinkOrderErrorRates
// has the resulting rates.
func (cfg *Config) layout(given []uint64, blocks []Block) uint64 {
	if !cfg.relink {
		return given[len(blocks)%len(given)]
	}
	used := map[uint64]bool{} // the order of a dropped block is used again
	for _, b := range valid(blocks) {
		used[b.Layout] = true
	}
	xs, most := new(Report).clean(blocks), len(given)
	switch {
	case cfg.Rule.Tally(xs).Slowdown >= cfg.Rule.Threshold:
		most *= ordersIfSlower
	case len(xs) > 0 && slices.Max(xs) >= math.Log1p(1.5*cfg.Rule.Threshold):
		most *= ordersIfUnclear
	}
	next := len(used)
	if next >= most {
		next = len(xs) % len(used)
	}
	if next < len(given) {
		return given[next]
	}
	return given[0] + 1 + uint64(next)
}
