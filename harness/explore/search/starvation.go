//go:build sim

package search

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"xidlab/core"
	"xidlab/harness/explore/internal/starvation"
	"xidlab/harness/internal/workload"
	"xidlab/internal/exit"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// Starvation checks in this process that no operation of the variants or the mutant of cfg starves. It writes a line
// for each operation as it goes. Its error says why they have not passed.
func Starvation(ctx context.Context, w io.Writer, cfg Config) error {
	subjects, err := cfg.subjects()
	if err != nil {
		return err
	}
	starved, skipped := 0, 0
	for _, s := range subjects {
		n, err := starving(ctx, w, &s, cfg.Variants)
		switch starved += n; {
		case errors.Is(err, workload.ErrUnsupported):
			if skipped++; skipped == len(subjects) {
				return exit.NoVerdict(errors.New("-starvation makes plain calls, but the manager offers only sessions; choose others with -variant"))
			}
			fmt.Fprintf(w, "%s: not checked, because it offers only sessions\n", s.Variant)
		case errors.Is(err, context.Canceled):
			return exit.WithCode(exit.Interrupted, errors.New("interrupted: only the operations shown were checked"))
		case starved == 0 && starvationUndecided(err):
			return exit.NoVerdict(err)
		case err != nil:
			return exit.WithCode(exit.Failed, err)
		}
	}
	if starved > 0 {
		return exit.WithCode(exit.Failed, fmt.Errorf("operations that starve: %d", starved))
	}
	_, err = fmt.Fprintf(w, "each operation returns within %d of its own steps\n"+
		"other threads ran every %d steps; for shorter retry loops, see the progress table of xbench explore\n", starvation.Limit, starvationPeriod)
	return err
}

// starving checks every operation of the job's variant or mutant, and returns how many starve.
func starving(ctx context.Context, w io.Writer, j *searchJob, list []variants.Variant) (starved int, err error) {
	open, off, err := j.open(list)
	if err != nil {
		return 0, err
	}
	defer off()
	var m core.Manager
	release := sched.Control() // for the goroutines that it starts
	failure := sched.Sequential(func() { m = open() })
	if release(); failure != nil {
		return 0, fmt.Errorf("%s: %w: %s", j.subject(), starvation.ErrNoVerdict, failure.Text)
	}
	if err := workload.NeedPlainCalls(m); err != nil {
		return 0, err
	}
	for _, op := range starvation.Operations(m) {
		if err := ctx.Err(); err != nil {
			return starved, err
		}
		r, err := starvation.Check(open, op, starvation.Limit)
		if err != nil {
			return starved, fmt.Errorf("%s: %w", j.subject(), err)
		}
		if r.Starved {
			starved++
		}
		if _, err := fmt.Fprintf(w, "%s: %v\n", j.subject(), r); err != nil {
			return starved, err
		}
	}
	if skipped := starvation.Skipped(m); len(skipped) > 0 {
		_, err = fmt.Fprintf(w, "%s: skipped for lack of a capability, also as background load: %s\n", j.subject(), strings.Join(skipped, ", "))
	}
	return starved, err
}

// starvationUndecided reports whether an error of [starving] shows no fault of the manager.
func starvationUndecided(err error) bool {
	return errors.Is(err, starvation.ErrInvisible) || errors.Is(err, starvation.ErrNoVerdict)
}

// anyStarves looks for an operation that starves with the mutant's fault and not without
// it. If the mutant names an operation, only that one counts.
func anyStarves(ctx context.Context, m *mutant.Mutant) (o outcome) {
	ops := starvation.Operations(m.New())
	if op := m.Killer(mutant.Starvation); op != "" {
		ops = []string{op}
	}
	for _, op := range ops {
		if ctx.Err() != nil {
			break
		}
		if right, err := starvation.Check(m.New, op, starvation.Limit); err != nil || right.Starved {
			continue
		}
		off := m.Switch()
		wrong, err := starvation.Check(m.New, op, starvation.Limit)
		off()
		if err != nil {
			return outcome{Error: err.Error()}
		}
		o.Stats.Executions += wrong.Scenarios
		if wrong.Starved {
			o.Blocked = wrong.String()
			break
		}
	}
	return o
}

// starvationPeriod is the number of an operation's steps between two interruptions.
const starvationPeriod = starvation.Period
