package experiment

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// A queue chooses the benchmark for each short block. It stays with a benchmark for a turn of
// ampleBlocks, so that a small budget decides some benchmarks instead of starting all. The choice
// depends only on completed samples, so the error bounds hold.
type queue struct {
	cfg      *Config
	subjects []*Subject
	reports  []Report
	ranks    []rank
	order    []int // breaks ties
	current  int   // the subject whose turn it is, or -1
	scarce   bool  // the budget is too small for all, so most verdicts will get no long samples
}

// A rank is a benchmark's place in a queue. The lowest class goes first, and within it the lowest price.
type rank struct {
	class class
	price float64
	room  time.Duration // the least time that must be left
}

type class int

const (
	suspect class = iota
	unseen
	ordinary
	optional
	unreached // is added to the class of a benchmark whose own code is unchanged

	postponed = 2 * unreached // is added once dropped blocks have used its share; even long blocks go before it
)

func newQueue(cfg *Config, subjects []*Subject) *queue {
	n := len(subjects)
	q := &queue{
		cfg: cfg, subjects: subjects, reports: make([]Report, n), ranks: make([]rank, n),
		order: rand.New(rand.NewPCG(cfg.Seed, 0)).Perm(n), current: -1,
	}
	for i := range subjects {
		q.update(i)
	}
	return q
}

// update assesses a subject again.
func (q *queue) update(i int) {
	b, r := q.subjects[i], &q.reports[i]
	*r = q.cfg.Rule.assess(b, q.cfg.tolerance, false)
	if b.Uncalibrated && r.Verdict == Inconclusive && q.cfg.calibrate != nil {
		*r = Report{Benchmark: b.Benchmark, needs: needs{first: true}}
		q.scarce = true
	}
	estimate := q.ranks[i].price
	q.ranks[i] = q.cfg.rank(b, r)
	if b.wasted(r) > q.cfg.Budget/time.Duration(2*len(q.subjects)) {
		q.ranks[i].class += postponed
	}
	// A turn also ends if calibration finds the benchmark much costlier than its listing did.
	if n := len(b.First) + len(b.Confirming); n%ampleBlocks == 0 && (n > 0 || q.ranks[i].price > 2*estimate) {
		q.current = -1
	}
}

// wasted estimates the time of the dropped short blocks, or returns 0 if the others are enough to expect a verdict.
func (b *Subject) wasted(r *Report) time.Duration {
	kept := r.First.N + r.Confirmed.N
	if r.Dropped <= mostDropped*(kept+leastBlocks) {
		return 0
	}
	samples := bySide(slices.Concat(b.First, b.Confirming))
	return b.Cost / sliceCount * time.Duration(len(samples[A])+len(samples[B])-sliceCount*kept)
}

// decided counts the subjects that are likely to get no further block.
func (q *queue) decided() (n int) {
	for i := range q.reports {
		if r := &q.reports[i]; r.Verdict != Undecided || q.scarce && !r.needs.short() {
			n++
		}
	}
	return n
}

// rank prefers benchmarks that are cheap, have had few turns, and may be much slower.
func (cfg *Config) rank(b *Subject, r *Report) rank {
	const suspectTurns, triesToSee = 4, 3
	var look []float64
	var everyPair bool
	if cfg.looked != nil {
		look, everyPair = cfg.looked(b.Benchmark)
	}
	seen, xs := cfg.Rule.suspect(look, everyPair, b.First, cfg.tolerance)
	turn := 1 + (len(b.First)+len(b.Confirming))/ampleBlocks
	out := rank{class: ordinary, price: float64(max(b.Cost, 1)) * float64(turn*turn), room: b.Cost}
	switch {
	case slices.ContainsFunc(r.Exact, Exact.fails): // it fails whatever its time is
	case turn <= suspectTurns && (seen >= mostlyWorse || r.needs.confirmation):
		slowdown := cfg.Rule.Tally(xs).Slowdown
		if seen >= alwaysWorse {
			slowdown = max(slowdown, 1)
		}
		out.class, out.price = suspect, out.price/math.Pow(1+slowdown, 4)
	case len(xs) > 0:
		out.price /= math.Exp(2 * slices.Max(xs))
	case len(b.First) < triesToSee:
		out.class = unseen
	}
	switch {
	case b.Uncalibrated && out.class == suspect:
		out.room *= calibrations + grossBlocks
	case b.Uncalibrated:
		out.room *= leastBlocks
	}
	if b.optional && out.class == ordinary {
		out.class = optional
	}
	// Noise makes many suspects in a large suite. Only a clear one goes before the benchmarks that reach the change.
	if b.exposure != direct && (out.class != suspect || seen < farWorse) {
		out.class += unreached
	}
	return out
}

// next returns the subject that gets a short block next, or -1.
func (q *queue) next(left time.Duration) int {
	fits := func(i int) bool { return i >= 0 && q.reports[i].needs.short() && q.ranks[i].room <= left }
	best := -1
	for _, i := range q.order {
		if r := q.ranks; fits(i) && (best < 0 || cmp.Or(cmp.Compare(r[i].class, r[best].class), cmp.Compare(r[i].price, r[best].price)) < 0) {
			best = i
		}
	}
	if !fits(q.current) || q.ranks[best].class < q.ranks[q.current].class {
		q.current = best
	}
	return q.current
}
