package measure

import (
	"fmt"
	"slices"

	"xidlab/harness/measure/internal/endure"
	"xidlab/harness/measure/internal/sample"
	"xidlab/internal/format"
	"xidlab/internal/host"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

// memoryPerCap is how many times the memory cap of an endurance run the whole process can need.
const memoryPerCap = 4

// A machine is what a run uses of the host.
type machine struct {
	top    pin.Topology
	limits host.Limits
	cpus   []int // for all threads, best first
	fast   []int // those of cpus with the fastest type of core
	procs  int   // GOMAXPROCS
}

// chooseMachine sets the CPUs and the thread counts of cfg. The default counts fit the quota. A count that the user
// gives has a CPU for each thread if there are so many, even beyond the quota.
func chooseMachine(c *Config, cfg *sample.Config) machine {
	m := machine{top: c.Machine.Topology(), limits: c.Machine.Limits()}
	m.cpus = slices.DeleteFunc(m.top.Order(), func(id int) bool { return c.CPUs != nil && !slices.Contains(c.CPUs, id) })
	m.procs = m.limits.Threads(len(m.cpus))
	if cfg.Threads = c.Threads; c.Threads == nil {
		cfg.Threads = host.Threads(m.procs)
	}
	if cfg.CPUs = m.cpus; c.Costs { // its targets need two threads, whatever the quota
		measureCosts(c, cfg)
	}
	for _, n := range cfg.Threads {
		if n <= len(m.cpus) || c.asks(true) {
			m.procs = max(m.procs, min(n, len(m.cpus)))
		}
	}
	cfg.CPUs = m.cpus[:m.procs]
	m.fast = host.ByCoreType(m.top, m.cpus)[0]
	return m
}

// usualGoroutines is the default for the endurance run without a memory limit.
func (m machine) usualGoroutines() int {
	return min(max(m.procs*goroutinesPerCPU, leastGoroutines), mostGoroutines)
}

// endurance sizes the endurance run. A memory limit first lowers the number of goroutines, because a correct
// manager then needs less. Only after that does it lower the cap for each goroutine.
func (m machine) endurance(c *Config, begun *measured.Run) endure.Config {
	cfg, room := endure.Config{Length: endurance, Goroutines: m.usualGoroutines()}, m.limits.Memory/memoryPerCap
	switch {
	case len(begun.Endurance) > 0: // all variants get the same, even if the limits have changed
		cfg.Goroutines = begun.Endurance[0].Goroutines
	case c.Goroutines != nil:
		cfg.Goroutines = *c.Goroutines
	case room > 0:
		cfg.Goroutines = int(min(int64(cfg.Goroutines), max(room/endure.CapPerGoroutine, leastGoroutines)))
	}
	switch cfg.Cap = endure.DefaultCap(cfg.Goroutines); {
	case or(c.MemoryCap, 0) > 0:
		cfg.Cap = int64(*c.MemoryCap) << 20
	case room > 0 && room < cfg.Cap:
		cfg.Cap, cfg.CapLowered = room, true
	}
	return cfg
}

// caveats says how the machine limits the figures of p.
func (m machine) caveats(c *Config, p *plan) []string {
	all := []string{m.quotaCaveat(), m.memoryCaveat(c, p.endurance), m.hybridCaveat(p)}
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}

func (m machine) quotaCaveat() string {
	has := "The cgroup has " + m.limits.Quota()
	switch {
	case m.limits.Throttles(1):
		return has + ", so even one thread is throttled; raise the quota."
	case m.limits.Throttles(m.procs):
		return fmt.Sprintf("%s, so %d threads are throttled; raise the quota or use fewer threads.", has, m.procs)
	case m.procs < len(m.cpus):
		return fmt.Sprintf("%s, so the run uses %d of %d CPUs at a time.", has, m.procs, len(m.cpus))
	}
	return ""
}

func (m machine) memoryCaveat(c *Config, e endure.Config) string {
	has, room := fmt.Sprintf("The cgroup allows %d MiB", m.limits.Memory>>20), m.limits.Memory/memoryPerCap
	switch {
	case room == 0 || e.Length == 0:
	case e.Cap > room:
		return fmt.Sprintf("%s, so a leak may get the process killed; lower -memory-cap to %d.", has, room>>20)
	case e.CapLowered || c.Goroutines == nil && e.Goroutines < m.usualGoroutines():
		return fmt.Sprintf("%s, so the endurance run has %s and a memory cap of %d MiB.",
			has, format.Plural(e.Goroutines, "goroutine"), e.Cap>>20)
	}
	return ""
}

func (m machine) hybridCaveat(p *plan) string {
	if n := m.limits.FastCPUs; n > 0 {
		return fmt.Sprintf("Figures with over %s mix fast and slow cores, and others may.", format.Plural(n, "thread"))
	}
	alike := slices.IndexFunc(m.cpus, func(id int) bool { return !slices.Contains(m.fast, id) })
	unpinned := func(mode sample.Mode) bool { return !mode.Pinned }
	var mixed string
	switch {
	case alike < 0:
		return ""
	case min(slices.Max(p.workloads.Threads), m.procs) > alike:
		mixed = "Unpinned figures and those with over " + format.Plural(alike, "thread")
	case p.scorecard || slices.ContainsFunc(p.workloads.Modes, unpinned):
		mixed = "Unpinned figures"
	default:
		return ""
	}
	fast := format.CPUList(slices.Sorted(slices.Values(m.fast)))
	return mixed + " mix fast and slow cores; -cpus " + fast + " selects the fast ones."
}
