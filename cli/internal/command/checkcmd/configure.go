package checkcmd

import (
	"fmt"
	"slices"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/workloads"
	"xidlab/harness/record"
	"xidlab/harness/stress"
	"xidlab/harness/workload"
	"xidlab/internal/exit"
	"xidlab/internal/pin"
)

// Settings are the flags that say what to record. The commands run and mutants fill them in themselves.
type Settings struct {
	Workload, Trace, Threads string
	CPUs, Clock, Pressure    string
	Duration                 time.Duration
	Seed                     uint64
	Pinned                   flagset.Pinned
}

// Configure turns flags into what to stress and how.
func Configure(inv *base.Invocation, f *Settings, top pin.Topology) (cfg *stress.Config, notes []string, err error) {
	if f.Duration <= 0 {
		return nil, nil, exit.UsageError(fmt.Errorf("-duration %v checks nothing: give a positive one, such as -duration 30s", f.Duration))
	}
	cfg = &stress.Config{Seed: f.Seed}
	if cfg.Loads, err = checkLoads(f); err != nil {
		return nil, nil, exit.UsageError(err)
	}
	cpus, err := base.ChosenCPUs(f.CPUs, top)
	if err != nil {
		return nil, nil, exit.UsageError(err)
	}
	workers, err := checkWorkers(f.Threads, inv.Limits().Threads(len(cpus)))
	if err != nil {
		return nil, nil, exit.UsageError(err)
	}
	pressures := map[string][]bool{"calm": {false}, "pressure": {true}, "both": {false, true}}[f.Pressure]
	if pressures == nil {
		return nil, nil, exit.UsageError(fmt.Errorf("-gc %q: want calm, pressure or both", f.Pressure))
	}
	pinned := []bool{true, false}
	switch f.Pinned {
	case flagset.PinnedTrue:
		pinned = []bool{true}
	case flagset.PinnedFalse:
		pinned = []bool{false}
	}
	if pinned[0] {
		if err := inv.TryPins(cpus); err != nil {
			if f.Pinned != flagset.PinnedAuto {
				return nil, nil, exit.EnvironmentError(fmt.Errorf("%w; use -pinned=false to run unpinned", err))
			}
			notes = append(notes, fmt.Sprintf("%v: all workloads are recorded without CPU pinning", err))
			pinned = []bool{false}
		}
	}
	var note string
	if cfg.Clocks, note, err = checkClocks(f.Clock, top); err != nil {
		return nil, nil, err
	}
	if note != "" {
		notes = append(notes, note)
	}
	for _, n := range workers {
		for _, p := range pinned {
			if p && n > len(cpus) && len(pinned) > 1 {
				continue // they would take turns as unpinned ones do
			}
			for _, pressure := range pressures {
				m := stress.Mode{Workers: n, Pressure: pressure}
				if p {
					m.CPUs = cpus
				}
				cfg.Modes = append(cfg.Modes, m)
			}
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
	top, leave = inv.Enter(top, cpus, procs)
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

// scriptRoom is the most transactions that a worker of a script with plain calls keeps open.
const scriptRoom = 10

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
			add(m, max(room/scriptRoom, 2))
		}
	}
	return fitted, lowered
}

// checkClocks returns the clocks of that name. They are of all CPUs on which this
// process may run.
func checkClocks(name string, top pin.Topology) (clocks []*record.Clock, note string, err error) {
	if err := workload.CheckName("clock", name, []string{"tsc", "counter", "both"}); err != nil {
		return nil, "", exit.UsageError(err)
	}
	if name != "counter" {
		tsc, err := record.NewTSC(top.Order())
		switch {
		case err == nil:
			clocks = append(clocks, tsc)
		case name == "tsc":
			return nil, "", exit.EnvironmentError(fmt.Errorf("%w; use -clock counter instead", err))
		default:
			note = fmt.Sprintf("%v: all timestamps come from the atomic counter", err)
		}
	}
	if name != "tsc" {
		clocks = append(clocks, record.NewCounter())
	}
	return clocks, note, nil
}

// checkLoads returns the workloads that f asks for: scripts, and those that run
// has too.
func checkLoads(f *Settings) (loads []workload.Load, err error) {
	if f.Workload != "" || f.Trace == "" {
		if loads, err = base.ChosenLoads(workloads.Check, f.Workload, "", base.PaceMax); err != nil {
			return nil, err
		}
	}
	isScript := func(l workload.Load) bool { _, is := l.(*stress.Script); return is }
	others := slices.DeleteFunc(slices.Clone(loads), isScript)
	loads = append(slices.DeleteFunc(loads, func(l workload.Load) bool { return !isScript(l) }), others...)
	if f.Trace == "" {
		return loads, nil
	}
	replayed, err := readExcerpts(f.Trace)
	return append(loads, replayed), err
}
