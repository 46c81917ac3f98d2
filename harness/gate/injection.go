package gate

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

// An injection says how [Experiment.Slow] applies to samples of any length.
type injection struct {
	cost  Cost
	share float64 // the slowdown in the steady state; 0: that of a short sample
}

// iterations returns how many to add to n. The slowdown of a short sample takes more of them.
func (in injection) iterations(more, short, n int) int {
	switch {
	case more == 0:
		return 0
	case in.cost == Periodic:
		return int(in.share * float64(n-n%(period*short)))
	case in.cost == OneTime || n == short:
		return more
	case in.share > 0:
		return int(in.share * float64(n))
	}
	return int(float64(more) / float64(short) * float64(n))
}

// longBudget is the least budget of a run with a periodic or one-time cost, in long samples.
const longBudget = 200

// withCost runs the gate on one benchmark with a periodic or one-time cost. It returns nil if no
// benchmark is suitable.
func (t *SelfTest) withCost(ctx context.Context, e *Experiment, start *State, more map[string]int, i int, cost Cost) (*Record, error) {
	// Short and long samples must differ enough for the right verdict to be known.
	fit := slices.DeleteFunc(slices.Clone(start.Subjects), func(b *Subject) bool { return b.Iterations < 10 || b.Cost > sliceCount*e.Long/5 })
	if len(fit) == 0 {
		e.note("periodic and one-time costs were not tested: no benchmark has samples much shorter than -long")
		return nil, nil
	}
	b := fit[rand.New(rand.NewPCG(e.Seed, uint64(i))).IntN(len(fit))]
	amount := more[b.ID()]
	if cost == OneTime { // four times the threshold of a short sample, whatever the slowdown
		amount = max(int(4*e.Rule.Threshold*float64(b.Iterations)), 1)
	}
	alone := *t
	alone.Budget = max(t.Budget, longBudget*e.Long)
	return alone.one(ctx, e, &State{Subjects: []*Subject{b}}, map[string]int{b.ID(): amount}, i, true, cost)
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
