package experiment

import (
	"math"
	"slices"
)

// A suspicion says how much worse a benchmark looks before it has a verdict. Each level includes those before it. It
// decides what is measured, and in which order, but never causes a FAIL.
type suspicion int

const (
	notSeen      suspicion = iota // there is no sample
	notWorse                      // an optional benchmark may stay unmeasured
	mostlyWorse                   // the median is worse, so it gets blocks before the others
	alwaysWorse                   // no sample says otherwise, so the look goes on
	clearlyWorse                  // that is unlikely to be chance, so even unchanged code is measured
	farWorse                      // it is both frequent and large, so the look stops, and unchanged code goes first
)

const (
	leastPairs  = 3   // fewer are often all worse by chance
	beyondNoise = 0.5 // a slowdown that a single pair rarely shows by chance
)

// suspect combines the x of a look, whether every pair of it was worse in some unit, and the blocks so far. It also
// returns the x of both.
func (r Rule) suspect(look []float64, everyPair bool, blocks []Block, tolerance float64) (suspicion, []float64) {
	xs := new(Report).clean(blocks)
	always := (everyPair || len(look) == 0 && len(xs) > 0) && r.Tally(xs).Tolerant == 0 ||
		allocatesMore(bySide(blocks), tolerance)
	xs = append(xs, look...)
	slowdown, several := r.Tally(xs).Slowdown, len(xs) >= leastPairs
	switch {
	case always && several && slices.Min(xs) > math.Log1p(beyondNoise):
		return farWorse, xs
	case always && (several || slowdown > beyondNoise):
		return clearlyWorse, xs
	case always:
		return alwaysWorse, xs
	case slowdown >= 2*r.Threshold, slowdown >= r.Threshold && len(xs) >= leastBlocks:
		return mostlyWorse, xs
	case len(xs) > 0:
		return notWorse, xs
	}
	return notSeen, xs
}

// looksWorse applies [Rule.suspect] to the look of b and some of its blocks.
func (e *Experiment) looksWorse(b Benchmark, blocks []Block) suspicion {
	look, everyPair := e.looked(b)
	level, _ := e.Rule.suspect(look, everyPair, blocks, e.AllocTolerance)
	return level
}
