package experiment

import (
	"context"
	"math/rand/v2"
	"slices"
)

// A Cost is a kind of slowdown that a self-test injects. The empty Cost slows every iteration.
type Cost string

const (
	// Periodic recurs so rarely that no short sample has it. It must not PASS.
	Periodic Cost = "periodic"
	// OneTime is paid once by each process. It fails the short samples, and must not FAIL.
	OneTime Cost = "one-time"
)

// period is the length of a periodic cost's cycle, in short samples.
const period = 2

// An injection multiplies the measured times of side B by a known ratio. Real extra work would not
// do, because its cost can only be estimated.
type injection struct {
	cost   Cost
	shares map[Benchmark]float64 // the slowdown: of a short sample for OneTime, and else in the steady state
}

// ratio returns the factor for a sample of n iterations.
func (in injection) ratio(b *Subject, n int) float64 {
	share := in.shares[b.Benchmark]
	switch in.cost {
	case Periodic:
		share *= float64(n-n%(period*b.Iterations)) / float64(n)
	case OneTime:
		share *= float64(b.Iterations) / float64(n)
	}
	return 1 + share
}

// longBudget is the least budget of a run with a periodic or one-time cost, in long samples.
const longBudget = 200

// withCost runs the gate on one benchmark with a periodic or one-time cost. It returns nil if no
// benchmark is suitable.
func (t *SelfTest) withCost(ctx context.Context, e *Experiment, start *State, i int, cost Cost) (*Record, error) {
	// Short and long samples must differ enough for the right verdict to be known.
	fit := slices.DeleteFunc(slices.Clone(start.Subjects), func(b *Subject) bool { return b.Iterations < 10 || b.Cost > sliceCount*e.Long/5 })
	if len(fit) == 0 {
		e.note("periodic and one-time costs were not tested: no benchmark has samples much shorter than -long")
		return nil, nil
	}
	b := fit[rand.New(rand.NewPCG(e.Seed, uint64(i))).IntN(len(fit))]
	alone := *t
	if cost == OneTime {
		alone.Slowdown = 4 * e.Rule.Threshold
	}
	alone.Budget = max(t.Budget, longBudget*e.Long)
	return alone.one(ctx, e, &State{Subjects: []*Subject{b}}, i, true, cost)
}

// next returns the kind of the next run, or false after the last. Unchanged and slowed runs come
// first, and take turns as evenly as their numbers permit.
func (t *SelfTest) next(records []Record) (slowed bool, cost Cost, ok bool) {
	done := map[Cost]int{}
	for _, r := range records {
		done[r.Cost]++
	}
	switch i, total := done[""], t.Same+t.Slowed; {
	case i < total:
		return (i+1)*t.Slowed/total > i*t.Slowed/total, "", true
	case done[OneTime] < min(done[Periodic], t.Costs):
		return true, OneTime, true
	}
	return true, Periodic, done[Periodic] < t.Costs
}
