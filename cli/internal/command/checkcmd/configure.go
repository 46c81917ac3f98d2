package checkcmd

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/check"
	"xidlab/harness/measure/workloads"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/pin"
	"xidlab/variants"
)

// Settings are the flags that say what to record. The commands run and mutants fill them in themselves.
type Settings struct {
	Workload, Trace, Threads string
	CPUs, Clock, Pressure    string
	Duration                 time.Duration
	Seed                     uint64
	Pinned                   flagset.Pinned
}

func (f *Settings) checkDuration() error {
	if f.Duration <= 0 {
		return exit.UsageError(fmt.Errorf("-duration %v checks nothing: give a positive one, such as -duration 30s", f.Duration))
	}
	return nil
}

// Configure turns flags into a config, which still lacks its variants, its budget and its output.
func Configure(inv *base.Invocation, f *Settings, top pin.Topology) (cfg check.Config, notes []string, err error) {
	if err := f.checkDuration(); err != nil {
		return cfg, nil, err
	}
	cfg = check.Config{Seed: f.Seed, Trace: f.Trace, Failed: base.NoteFailure}
	cfg.Self = base.SelfCommand()
	cfg.Suite = func(v variants.Variant) bool { // go test runs it on the built-in variants and the mutants
		return !inspect.BuiltIn(v) && base.HasVariant(inv.Variants, v.Name)
	}
	if f.Workload != "" || f.Trace == "" {
		cfg.Loads, err = workloads.Loads(workloads.Check, flagset.Split(f.Workload), "", workloads.PaceMax)
	}
	if err == nil {
		cfg.CPUs, err = base.ChosenCPUs(f.CPUs, top)
	}
	if err == nil {
		cfg.Workers, err = checkWorkers(f.Threads, inv.Limits().Threads(len(cfg.CPUs)))
	}
	cfg.Pressure = map[string][]bool{"calm": {false}, "pressure": {true}, "both": {false, true}}[f.Pressure]
	if err == nil && cfg.Pressure == nil {
		err = fmt.Errorf("-gc %q: want calm, pressure or both", f.Pressure)
	}
	if err := cmp.Or(err, format.CheckName("clock", f.Clock, []string{"tsc", "counter", "both"})); err != nil {
		return cfg, nil, exit.UsageError(err)
	}
	if f.Workload == "" && f.Trace == "" {
		if cfg.ScaleWorkers = check.StoreWorkers; f.Threads != "" {
			cfg.ScaleWorkers = slices.Max(cfg.Workers)
		}
	}
	if f.Pinned != flagset.PinnedFalse {
		switch err := inv.TryPins(cfg.CPUs); {
		case err == nil && f.Pinned == flagset.PinnedTrue:
			cfg.Pinned = []bool{true}
		case err == nil:
			cfg.Pinned = []bool{true, false}
		case f.Pinned == flagset.PinnedAuto:
			notes = append(notes, fmt.Sprintf("%v: all workloads are recorded without CPU pinning", err))
		default:
			return cfg, nil, exit.EnvironmentError(fmt.Errorf("%w; use -pinned=false to run unpinned", err))
		}
	}
	if f.Clock != "counter" {
		if cfg.Clocks, err = check.TimeStampCounters(top.Order(), pin.NewClock(), f.Clock == "both"); err != nil && f.Clock == "tsc" {
			return cfg, nil, exit.EnvironmentError(fmt.Errorf("%w; use -clock counter instead", err))
		} else if err != nil {
			notes = append(notes, fmt.Sprintf("%v: all timestamps come from the atomic counter", err))
		}
	}
	return cfg, notes, nil
}

// enterLimits confines the process to the CPUs of the list, and fits it to its quota. It keeps two threads
// under any quota, because calls must overlap.
func enterLimits(inv *base.Invocation, list string) (top pin.Topology, leave func(), err error) {
	top = inv.Topology()
	cpus, err := base.ChosenCPUs(list, top)
	if err != nil {
		return top, nil, exit.UsageError(err)
	}
	limits := inv.Limits()
	procs := max(limits.Threads(len(cpus)), 2)
	if procs < len(cpus) {
		inv.Note(fmt.Sprintf("the cgroup has %s, so the default threads are those for %d CPUs", limits.Quota(), procs))
	}
	top, leave = inv.Enter(top, cpus, procs, inv.Note)
	return top, leave, nil
}

// checkWorkers returns the numbers of the list; by default one that has a CPU
// each, two at least, and four times as many.
func checkWorkers(list string, cpus int) ([]int, error) {
	n := min(max(cpus, 2), 16)
	if list == "" {
		return []int{n, 4 * n}, nil
	}
	workers, err := base.ChosenThreads(list, cpus)
	if err == nil && workers[0] < 2 {
		err = fmt.Errorf("-threads %s: operations cannot overlap with one worker; give 2 or more", list)
	}
	return workers, err
}
