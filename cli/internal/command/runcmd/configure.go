package runcmd

import (
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/check"
	"xidlab/harness/measure"
	"xidlab/harness/result"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

// configure turns the flags into a config.
func configure(inv *base.Invocation, f *runFlags) (c measure.Config, err error) {
	c = f.cfg
	c.Duration, c.Store, c.Rows = given(f, "duration", c.Duration), given(f, "store", c.Store), given(f, "rows", c.Rows)
	c.Goroutines, c.MemoryCap = given(f, "goroutines", c.Goroutines), given(f, "memory-cap", c.MemoryCap)
	c.Workloads, c.GC, c.OwnVariants = flagset.Split(f.workload), flagset.Split(f.gc), f.variant != "" && f.variant != "all"
	c.Pinned = map[flagset.Pinned][]bool{
		flagset.PinnedTrue: {true}, flagset.PinnedFalse: {false}, flagset.PinnedBoth: {true, false},
	}[f.pinned]
	if c.Rates, err = parseRates(f.rate); err != nil {
		return c, err
	}
	list := f.variant
	if list == "" {
		list = inv.DefaultVariants()
	}
	list = base.ListWith(list, f.baseline)
	if c.Costs {
		if err := costsAlone(f); err != nil {
			return c, err
		}
		list = costVariants(inv, f)
	}
	if c.Variants, err = inv.ChosenVariants(list); err != nil {
		return c, err
	}
	for _, v := range inv.Variants {
		if f.variant == "" && !c.Costs && !base.HasVariant(c.Variants, v.Name) {
			c.Omitted++
		}
	}
	c.Variants = inv.Resolved(c.Variants)
	if c.Baseline, err = base.BaselineAmong(f.baseline, c.Variants); err == nil {
		c.CPUs, err = base.ChosenCPUs(f.cpus, inv.Topology())
	}
	if err == nil && f.threads != "" {
		c.Threads, err = base.ChosenThreads(f.threads, 0)
	}
	c.Designs, c.Command = base.DesignsOf(inv.Known()), append([]string{"xbench"}, inv.Args...)
	c.Machine, c.Check, c.Display = inv.Machine, inv.Check, render.NewProgress(inv.Log)
	c.Judge = func(r *measured.Run, file string) *measured.Run { return inv.Stored().Judged(r, file) }
	if f.check {
		c.Recording = func(top pin.Topology, file string) (check.Config, error) {
			base.NoteResults(file) // a crash then counts as a failed check
			settings := &checkcmd.Settings{Duration: time.Second, Seed: f.cfg.Seed, CPUs: f.cpus, Clock: "both", Pressure: "both"}
			if f.pinned == flagset.PinnedFalse {
				settings.Pinned = flagset.PinnedFalse
			}
			cfg, _, err := checkcmd.Configure(inv, settings, top) // its notes name fallbacks that leave the check sound
			cfg.Dir = result.Stem(file) + "-violations"
			return cfg, err
		}
	}
	return c, err
}

// given returns nil for a flag that the command line lacks.
func given[T any](f *runFlags, name string, value *T) *T {
	if flagset.IsSet(f.set, name) {
		return value
	}
	return nil
}
