package render

import (
	"fmt"
	"io"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/pin"
)

// Env writes a description of the machine. order lists the CPUs in the order in which they are
// assigned to workers.
func Env(out io.Writer, e evidence.Env, order []int, procs int, memory int64, pinErr error, clock pin.Clock) error {
	limit := "none found"
	if memory > 0 {
		limit = fmt.Sprintf("%d MiB", memory>>20)
	}
	pinnable := "yes, verified on each of these CPUs"
	if pinErr != nil {
		pinnable = "no: " + pinErr.Error()
	}
	w := format.Columns(out)
	for _, row := range [][2]string{
		{"fingerprint", e.Fingerprint()},
		{"processor", e.CPU},
		{"CPUs online", e.Online},
		{"CPUs allowed", e.Allowed},
		{"CPU order", fmt.Sprint(order)},
		{"pinning", pinnable},
		{"SMT", e.SMT},
		{"NUMA nodes", number(e.Nodes)},
		{"caches", e.Caches},
		{"governor", e.Governor},
		{"turbo", e.Turbo},
		{"hypervisor", e.Hypervisor},
		{"kernel", e.OS + " " + e.Kernel + " " + e.Arch},
		{"mitigations", e.Mitigations},
		{"CPU quota", e.Quota},
		{"memory limit", limit},
		{"Go", e.Go},
		{"GOMAXPROCS", number(procs)},
		{"clock source", e.ClockSource},
		{"benchmark clock", fmt.Sprintf("%s; a read costs %.1f ns, it advances in steps of %.1f ns", e.Clock, clock.Nanoseconds(clock.Overhead()), clock.Nanoseconds(step(clock)))},
		{"run delay", known(pin.ThreadUsage().RunDelay != pin.Unknown)},
		{"steal", known(pin.MachineUsage().Steal != pin.Unknown)},
		{"pressure (PSI)", known(pin.MachineUsage().Pressure != pin.Unknown)},
	} {
		fmt.Fprintf(w, "%s\t%s\n", row[0], row[1])
	}
	return w.Flush()
}

// step returns by how many ticks the clock advances at least.
func step(clock pin.Clock) int64 {
	least := int64(1<<63 - 1)
	last := clock.Now()
	for range 10000 {
		now := clock.Now()
		if now > last {
			least = min(least, now-last)
		}
		last = now
	}
	return least
}

func number(n int) string {
	if n == pin.Unknown {
		return "unknown"
	}
	return fmt.Sprint(n)
}

func known(ok bool) string {
	if ok {
		return "reported by this system"
	}
	return "unknown: not reported by this system"
}
