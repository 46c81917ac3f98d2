// Package fitness checks whether a machine is suitable for benchmarking. It reports problems, unknown
// settings, and a remedy for each.
package fitness

import (
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/pin"
)

// A Level says how bad a finding is.
type Level string

// The levels, from worst to best.
const (
	Wrong   Level = "wrong"   // a problem that makes measurements unreliable
	Unknown Level = "unknown" // the system does not report the setting, which may be a problem
	Good    Level = "good"
)

// A Finding is the result of checking one property of the machine.
type Finding struct {
	Subject string `json:"subject"`
	Level   Level  `json:"level"`
	What    string `json:"what"`
	Do      string `json:"do,omitempty"` // the remedy; empty if the level is Good
}

// A Machine holds the inputs of the checks.
type Machine struct {
	Root     fs.FS // the file system root that contains proc and sys
	Env      evidence.Env
	Topology pin.Topology
	PinErr   error // the error from trying to pin to each CPU
	// Pause idles for about a second. External load is measured during the pause.
	Pause func()
}

// tolerated is the share of a CPU that others may use, as in package result, before
// a slice counts as disturbed.
const tolerated = 0.05

// Findings are those of one machine.
type Findings []Finding

// Check returns a finding for each property, worst first and otherwise in a fixed order.
func Check(m Machine) Findings {
	k := &checker{Machine: m, order: m.Topology.Order()}
	for _, check := range []func(){k.cpus, k.pinning, k.quota, k.load, k.steal, k.governor, k.turbo, k.siblings, k.nodes, k.clock, k.accounting, k.counters} {
		check()
	}
	rank := []Level{Wrong, Unknown, Good}
	slices.SortStableFunc(k.found, func(a, b Finding) int { return slices.Index(rank, a.Level) - slices.Index(rank, b.Level) })
	return k.found
}

// Count returns how many findings have the level.
func (list Findings) Count(of Level) (n int) {
	for _, f := range list {
		if f.Level == of {
			n++
		}
	}
	return n
}

// Err says that the machine is unfit, or is nil. An unknown setting does not make it so.
func (list Findings) Err() error {
	if n := list.Count(Wrong); n > 0 {
		return fmt.Errorf("%d of %d checks found a problem that makes measurements unreliable", n, len(list))
	}
	return nil
}

// Write writes the findings as text.
func (list Findings) Write(w io.Writer) error {
	var b strings.Builder
	const indent = 21
	for _, f := range list {
		b.WriteString(format.Paragraph(fmt.Sprintf("%-7s  %-10s  ", f.Level, f.Subject), indent, f.What))
		if f.Do != "" {
			b.WriteString(format.Paragraph(fmt.Sprintf("%*s", indent, "→ "), indent, f.Do))
		}
	}
	fmt.Fprintf(&b, "\n%d wrong, %d unknown, %d good\n", list.Count(Wrong), list.Count(Unknown), list.Count(Good))
	_, err := io.WriteString(w, b.String())
	return err
}

type checker struct {
	Machine
	order []int // CPUs that workers may use
	found []Finding
	used  used // by others, see load
}

func (k *checker) say(subject string, level Level, what, do string) {
	k.found = append(k.found, Finding{subject, level, what, do})
}

// guest reports whether a hypervisor may hide or take something.
func (k *checker) guest() bool { return k.Env.Hypervisor != "none" }

func (k *checker) cpus() {
	switch n := len(k.order); n {
	case 1:
		k.say("CPUs", Wrong, "only one: threads cannot run in parallel, so contention cannot be measured",
			"allow more (taskset, cpuset, size of the virtual machine), or use only the one-thread results")
	default:
		k.say("CPUs", Good, fmt.Sprintf("%d, in the order %s", n, strings.Trim(fmt.Sprint(k.order), "[]")), "")
	}
}

func (k *checker) pinning() {
	if k.PinErr != nil {
		k.say("pinning", Wrong, k.PinErr.Error(),
			"permit sched_setaffinity (in a container: its seccomp profile); until then workers run unpinned, and the figures include scheduling delays")
		return
	}
	k.say("pinning", Good, "permitted, and verified on each CPU", "")
}

func (k *checker) quota() {
	switch cpus, err := strconv.ParseFloat(strings.TrimSuffix(k.Env.Quota, " CPUs"), 64); {
	case err == nil && cpus < float64(len(k.order)):
		k.say("CPU quota", Wrong, fmt.Sprintf("a cgroup limits this process to %g of %d CPUs: the kernel stops all workers for tens of milliseconds when the quota is used up", cpus, len(k.order)),
			"raise the limit (cpu.max), or keep the default threads, which fit a quota of one CPU or more")
	case err == nil || k.Env.Quota == "none":
		k.say("CPU quota", Good, "no quota limits the workers", "")
	default:
		k.say("CPU quota", Unknown, "no cgroup is visible", "look for involuntary context switches in the JSON results; ask the container's administrator")
	}
}

func (k *checker) governor() {
	var others []string
	known := 0
	for _, cpu := range k.order {
		switch g := k.text("sys/devices/system/cpu/cpu" + strconv.Itoa(cpu) + "/cpufreq/scaling_governor"); g {
		case "":
		case "performance":
			known++
		default:
			known++
			others = append(others, fmt.Sprintf("%s on CPU %d", g, cpu))
		}
	}
	switch {
	case len(others) > 0:
		k.say("governor", Wrong, "not performance, but "+format.First(others, 3)+": the frequency follows the load with a delay of some milliseconds", "cpupower frequency-set -g performance")
	case known < len(k.order):
		k.say("governor", Unknown, "the system does not report the frequency governor"+k.asGuest(), "compare ratios only within a run; the reference cases show how much the frequency changed")
	default:
		k.say("governor", Good, "performance", "")
	}
}

func (k *checker) turbo() {
	switch k.Env.Turbo {
	case "on":
		k.say("turbo", Wrong, "on: a core runs faster when the others are idle, which looks like bad scaling", "switch it off: echo 1 > /sys/devices/system/cpu/intel_pstate/no_turbo, or echo 0 > /sys/devices/system/cpu/cpufreq/boost")
	case "off":
		k.say("turbo", Good, "off", "")
	default:
		k.say("turbo", Unknown, "the system does not report whether it is on"+k.asGuest(), "compare scaling with the padded fetch-add at the same thread count (×ref), which turbo speeds up equally")
	}
}

// siblings: the order has distinct cores first, so that siblings matter only where
// there are more workers than cores.
func (k *checker) siblings() {
	type place struct{ pkg, core int }
	cores, first := map[place]bool{}, []int(nil)
	unknown := false
	for _, id := range k.order {
		at := slices.IndexFunc(k.Topology.CPUs, func(c pin.CPU) bool { return c.ID == id })
		if at < 0 || k.Topology.CPUs[at].Core == pin.Unknown {
			unknown = true
			continue
		}
		p := place{k.Topology.CPUs[at].Package, k.Topology.CPUs[at].Core}
		if !cores[p] {
			cores[p], first = true, append(first, id)
		}
	}
	switch {
	case unknown:
		k.say("SMT", Unknown, "the system does not report which CPUs share a core", "compare the ping-pong time between pairs of CPUs (-cpus A,B): SMT siblings are several times faster")
	case len(first) < len(k.order):
		slices.Sort(first)
		k.say("SMT", Wrong, fmt.Sprintf("%d CPUs share %d cores: with more than %d threads, two share a core and both are slower", len(k.order), len(first), len(first)),
			"use one CPU of each core, -cpus "+format.CPUList(first)+", or switch it off: echo off > /sys/devices/system/cpu/smt/control")
	case k.guest():
		k.say("SMT", Unknown, "this virtual machine sees each CPU as a core, but two may share a core on the host", "ask for dedicated cores; the empty loop slows down with two threads if they share a core")
	default:
		k.say("SMT", Good, "each CPU is a separate core", "")
	}
}

func (k *checker) nodes() {
	switch n := k.Env.Nodes; {
	case n == pin.Unknown:
		k.say("NUMA", Unknown, "the system does not report the number of NUMA nodes", "check the cache-line ping-pong time: more than about 100 ns suggests that the CPUs are on different nodes")
	case n > 1:
		k.say("NUMA", Good, fmt.Sprintf("%d nodes; workers are placed on one node until it is full, so scaling changes at the thread count that first needs a second node", n), "")
	default:
		k.say("NUMA", Good, "one node", "")
	}
}

func (k *checker) clock() {
	if k.Env.Clock != "tsc" {
		k.say("clock", Wrong, "the kernel trusts no time stamp counter; measurements use the "+k.Env.Clock+" clock, which may cost more to read than the call being timed",
			"make /sys readable, or see dmesg for why (clocksource: tsc unstable) and choose another type of machine; latencies below about 100 ns are unreliable")
		return
	}
	k.say("clock", Good, "the time stamp counter", "")
}

func (k *checker) accounting() {
	var hidden []string
	if k.text("proc/self/schedstat") == "" {
		hidden = append(hidden, "run delay (CONFIG_SCHED_INFO)")
	}
	if k.text("proc/pressure/cpu") == "" {
		hidden = append(hidden, "pressure (CONFIG_PSI, psi=1)")
	}
	if !k.used.known {
		hidden = append(hidden, "use of CPUs (/proc/stat)")
	}
	if len(hidden) > 0 {
		k.say("accounting", Unknown, "the kernel does not report "+strings.Join(hidden, ", ")+": external load may go undetected", "boot a kernel that reports it; until then repeat runs, and trust only results that reproduce")
		return
	}
	k.say("accounting", Good, "samples affected by external load are detected and marked", "")
}

// counters: nothing here needs them, but who asks why a figure is as it is does.
func (k *checker) counters() {
	const do = "xbench does not need them: -explain shows the variants' internal counters; perf stat needs a machine that provides them"
	entries, _ := fs.ReadDir(k.Root, "sys/bus/event_source/devices") // no such folder: no PMU
	found := slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return strings.HasPrefix(e.Name(), "cpu") || strings.HasPrefix(e.Name(), "arm")
	})
	paranoid, err := strconv.Atoi(k.text("proc/sys/kernel/perf_event_paranoid"))
	switch {
	case !found:
		k.say("PMU", Unknown, "no hardware counters: cache misses and cycles cannot be measured"+k.asGuest(), do)
	case err == nil && paranoid > 2:
		k.say("PMU", Unknown, fmt.Sprintf("hardware counters are not permitted (perf_event_paranoid is %d)", paranoid), "sysctl kernel.perf_event_paranoid=2")
	default:
		k.say("PMU", Good, "hardware counters are available to perf", "")
	}
}

func (k *checker) asGuest() string {
	if k.guest() {
		return ", as usual in a virtual machine"
	}
	return ""
}

// text returns the content of a file, or "".
func (k *checker) text(name string) string {
	b, err := fs.ReadFile(k.Root, name)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}
