// Package cpuload detects external load from the CPU time of other processes. A thread's run
// delay cannot: a lock that parks its waiters causes that on an idle machine.
package cpuload

import (
	"time"

	"github.com/prometheus/procfs"

	"xidlab/internal/host"
	"xidlab/internal/pin"
)

// Watch returns a function that reports whether other processes and the hypervisor have since
// taken over a fifth of this process's CPUs. It reports false where the system does not tell.
func Watch() (busy func() bool) {
	cpus := host.Allowed() // without the list, no external time is found
	began, before := time.Now(), external(cpus)
	return func() bool {
		const resolution = 20 * time.Millisecond
		return external(cpus)-before > (time.Since(began)/5+resolution)*time.Duration(len(cpus))
	}
}

func external(cpus []int) time.Duration {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return 0
	}
	stat, err := proc.Stat()
	if err != nil {
		return 0
	}
	seconds := 0.0
	for _, id := range cpus {
		c := stat.CPU[int64(id)]
		seconds += c.User + c.Nice + c.System + c.Steal
	}
	return time.Duration(seconds*float64(time.Second)) - pin.ProcessUsage().CPU
}
