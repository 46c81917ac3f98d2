package check

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stamp"
	"xidlab/harness/check/internal/stress"
	"xidlab/harness/check/script"
	"xidlab/harness/internal/workload"
	"xidlab/internal/exit"
	"xidlab/variants"
)

// Scripts returns the workloads that are made to provoke races.
func Scripts() []*stress.Script { return stress.Scripts() }

// Clocks stamp the calls of a recording. The zero value is one shared counter.
type Clocks struct{ all []*stamp.Clock }

// TimeStampCounters returns the clocks of the CPUs, which must be all on which this process may run. With counter,
// half of the recordings use the shared counter instead.
func TimeStampCounters(cpus []int, rate stamp.Ticks, counter bool) (Clocks, error) {
	tsc, err := stamp.NewTSC(cpus, rate)
	if err != nil {
		return Clocks{}, err
	} else if counter {
		return Clocks{[]*stamp.Clock{tsc, stamp.NewCounter()}}, nil
	}
	return Clocks{[]*stamp.Clock{tsc}}, nil
}

// recording returns what the recordings of all variants share. The scripts come first.
func (c *Config) recording() (stress.Config, error) {
	r := stress.Config{Seed: c.Seed, Clocks: c.Clocks.all}
	if r.Clocks == nil {
		r.Clocks = []*stamp.Clock{stamp.NewCounter()}
	}
	if c.Loads == nil && c.Trace == "" {
		for _, load := range Scripts() {
			r.Loads = append(r.Loads, load)
		}
	}
	isScript := func(l workload.Load) bool { _, is := l.(*stress.Script); return is }
	scripts := slices.DeleteFunc(slices.Clone(c.Loads), func(l workload.Load) bool { return !isScript(l) })
	r.Loads = slices.Concat(r.Loads, scripts, slices.DeleteFunc(slices.Clone(c.Loads), isScript))
	if c.Trace != "" {
		replayed, err := readExcerpts(c.Trace)
		if err != nil {
			return r, exit.UsageError(err)
		}
		r.Loads = append(r.Loads, replayed)
	}
	orOff := func(modes []bool) []bool {
		if modes == nil {
			return []bool{false}
		}
		return modes
	}
	for _, n := range c.Workers {
		for _, pinned := range orOff(c.Pinned) {
			if pinned && n > len(c.CPUs) && len(c.Pinned) > 1 {
				continue // they would take turns as unpinned ones do
			}
			for _, pressure := range orOff(c.Pressure) {
				m := stress.Mode{Workers: n, Pressure: pressure}
				if pinned {
					m.CPUs = c.CPUs
				}
				r.Modes = append(r.Modes, m)
			}
		}
	}
	if len(r.Modes) == 0 {
		return r, exit.UsageError(fmt.Errorf("the workers %v give no mode of recording", c.Workers))
	}
	return r, nil
}

// steps, if set, replace two of the checks in a test.
type steps struct {
	record func(context.Context, stress.Config) (*stress.Report, error)
	scale  func(context.Context, scale.Config) scale.Result
}

func (c *Config) record(ctx context.Context, cfg stress.Config) (*stress.Report, error) {
	switch {
	case c.steps.record != nil:
		return c.steps.record(ctx, cfg)
	case c.Counts == nil:
		return stress.Run(ctx, cfg)
	}
	cfg.Rounds, cfg.Steps, cfg.Interleave = c.Counts.Rounds, c.Counts.Steps, true
	turns, err := stress.Run(ctx, cfg)
	if err != nil || turns.Violation != nil || c.Counts.Free == 0 {
		return turns, err
	}
	cfg.Rounds, cfg.Interleave = max(c.Counts.Free*c.Counts.Rounds/max(turns.Cells, 1), 1), false
	free, err := stress.Run(ctx, cfg)
	free.Coverage.Add(turns.Coverage)
	free.Cells, free.Undecided = free.Cells+turns.Cells, free.Undecided+turns.Undecided
	return free, err
}

func (c *Config) scale(ctx context.Context, cfg scale.Config) scale.Result {
	if c.steps.scale != nil {
		return c.steps.scale(ctx, cfg)
	} else if c.Counts != nil {
		cfg.Commits, cfg.Budget = c.Counts.Commits, 0
	}
	return scale.Run(ctx, cfg)
}

// fitModes lowers the workers to a manager's room for open transactions. If the scripts with plain calls would
// still fit in no mode, it adds modes with fewer workers. The writers of a manager with room for one take turns.
func fitModes(modes []stress.Mode, room int, sessionsOnly bool) (fitted []stress.Mode, lowered bool) {
	if room == 1 {
		return modes, false
	}
	add := func(m stress.Mode, workers int) {
		m.Workers = min(m.Workers, workers)
		if !slices.ContainsFunc(fitted, func(other stress.Mode) bool { return other.String() == m.String() }) {
			fitted = append(fitted, m)
		}
	}
	for _, m := range modes {
		add(m, room)
		if lowered = lowered || m.Workers > room; !sessionsOnly && m.Workers == modes[0].Workers { // the lowest
			add(m, max(room/script.Room, 2))
		}
	}
	return fitted, lowered
}

// eitherSize returns a constructor that gives every third manager the small sizes of v. A recording
// is too short to cross most thresholds of the default sizes.
func eitherSize(v variants.Variant) func() core.Manager {
	var made atomic.Int64
	return func() core.Manager {
		if made.Add(1)%3 == 0 {
			return v.Small()
		}
		return v.New()
	}
}
