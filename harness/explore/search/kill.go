//go:build sim

package search

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"slices"
	"time"

	"xidlab/harness/check"
	"xidlab/harness/explore"
	"xidlab/harness/explore/internal/progen"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// attempts yields the programs to try on a mutant, each with a limit of executions (0 is
// none): its known killer at the first and the last limit, then all programs at each
// limit in turn. Large programs are tried only without a limit.
func attempts(programs []explore.Program, killer string, limits ...int) iter.Seq2[explore.Program, int] {
	return func(yield func(explore.Program, int) bool) {
		for _, p := range programs {
			if p.Name == killer && (!yield(p, limits[0]) || !yield(p, limits[len(limits)-1])) {
				return
			}
		}
		for _, most := range limits {
			for _, p := range programs {
				if (!p.Large || most == 0) && !yield(p, most) {
					return
				}
			}
		}
	}
}

// killerPreemptions bounds the search of a large program that a mutant names. Without a bound, the
// search would not get past the last few steps of its first schedule.
const killerPreemptions = 3

// anyProgram runs the programs on an active mutant until one finds a violation.
func anyProgram(ctx context.Context, name string) (o outcome) {
	m, err := FindMutant(name)
	if err != nil {
		return outcome{Error: err.Error()}
	}
	if name := m.Killer(mutant.Explore); progen.Find(name) != nil {
		return searchEach(ctx, m.New, explore.Program{Name: name}, onePreemption)
	}
	for p, most := range attempts(explore.Programs, m.Killer(mutant.Explore|mutant.Race), 300, 10_000, 100_000, 0) {
		cfg := sched.Config{MaxExecutions: most}
		if p.Large && p.Name == m.Killer(mutant.Explore) {
			cfg.Strategy, cfg.Bound = sched.DFS, killerPreemptions
		}
		r, err := explore.Search(ctx, m.New, p, cfg)
		if errors.Is(err, explore.ErrNoVerdict) {
			continue
		}
		if err != nil {
			return outcome{Error: err.Error()}
		}
		o.Stats.Executions += r.Stats.Executions
		if o.Violation = r.Violation; o.Violation != nil {
			break
		}
	}
	return o
}

// anyBlocks stops a thread in the programs until an operation waits for it that
// does not if the mutant's fault is switched off. A mutant that claims to starve must starve,
// and one that claims the stall check must fail it.
func anyBlocks(ctx context.Context, name string) (o outcome) {
	m, err := FindMutant(name)
	if err != nil {
		return outcome{Error: err.Error()}
	}
	if m.Claims.Has(mutant.Stall) {
		if o := anyStalls(ctx, m); !o.killed() || m.Claims&(mutant.Starvation|mutant.Progress) == 0 {
			return o
		}
	}
	if m.Claims.Has(mutant.Starvation) {
		if o := anyStarves(ctx, m); !o.killed() || !m.Claims.Has(mutant.Progress) {
			return o
		}
	}
	blocked := func(p explore.Program, most int) (list []explore.OpProgress, err error) {
		all, err := explore.Progress(ctx, m.New, p, most)
		for _, op := range all {
			o.Stats.Executions += op.Executions
			if op.Blocked != "" {
				list = append(list, op)
			}
		}
		return list, err
	}
	for p, most := range attempts(slices.Concat(explore.Crossings(), explore.Programs), m.Killer(mutant.Progress), 100, explore.ProgressExecutions) {
		off := m.Switch()
		wrong, wrongErr := blocked(p, most)
		off()
		if len(wrong) == 0 && wrongErr == nil {
			continue
		}
		right, err := blocked(p, most)
		if ctx.Err() != nil {
			break // right may be incomplete
		}
		if err == nil && errors.Is(wrongErr, explore.ErrNoVerdict) && p.Name == m.Killer(mutant.Progress) {
			o.Blocked = "an execution does not terminate: " + p.Name
			return o
		}
		if err = cmp.Or(err, wrongErr); err != nil {
			o.Error = err.Error()
		}
		for _, op := range wrong {
			if !slices.ContainsFunc(right, func(r explore.OpProgress) bool { return r.Op == op.Op }) {
				o.Blocked = op.Op + " waits: " + p.Name
				return o
			}
		}
	}
	return o
}

// stressLong stresses a mutant that claims to die of it for as long as there is time: how
// much happens in one stress is the machine's to say. That the time is over is no death.
func (w *worker) stressLong(ctx context.Context, name string, open opener) outcome {
	m, err := FindMutant(name)
	if err != nil {
		return outcome{Error: err.Error()}
	}
	for {
		o := w.stressMutant(ctx, name, open)
		switch {
		case o.Stress == nil && ctx.Err() != nil:
			return outcome{}
		case o.killed() || !claims(m, layerStress):
			return o
		}
	}
}

// stressed is how a mutant died of a stress.
type stressed struct {
	Load string
	Ops  int // until then
	Text string
}

// StressTries is how often a mutant is stressed until it dies. One check misses it one
// time in ten at most, and of many mutants none may survive by chance.
const StressTries = 5

// stressMutant does to a mutant what xbench check -quick does, and if that misses it, again.
func (w *worker) stressMutant(ctx context.Context, name string, open opener) outcome {
	ops := 0
	for seed := uint64(1); seed <= StressTries; seed++ {
		deadline, _ := ctx.Deadline()
		cfg, err := w.quick(seed)
		if err != nil {
			return outcome{Error: err.Error()}
		}
		cfg.Variants, cfg.Suite, cfg.ScaleWorkers = []variants.Variant{{Name: name, New: open}}, nil, 0
		cfg.Budget = min(cfg.Budget, time.Until(deadline)/time.Duration(StressTries+1-seed))
		cfg.Output = check.Output{Out: io.Discard}
		r, err := check.Run(ctx, cfg)
		if r == nil {
			return outcome{Error: err.Error()}
		}
		found := r.Evidence.Subjects[0]
		if ops += found.Operations; found.Violation != "" {
			return outcome{Stress: &stressed{r.Outcomes[0].Load, ops, found.Violation}}
		}
		if err != nil {
			return outcome{Error: err.Error()}
		}
	}
	return outcome{}
}
