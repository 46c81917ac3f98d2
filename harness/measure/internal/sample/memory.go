package sample

import (
	"math"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/prometheus/procfs"
)

// garbageBytes is how far the heap may grow while the Go GC is off.
const garbageBytes = 512 << 20

// memoryLimits are soft limits for the Go runtime, and the size of the ballast, in bytes.
type memoryLimits struct {
	always  int64
	gcOff   int64
	ballast int64
}

// readMemoryLimits considers GOMEMLIMIT, free memory, and the limits of this
// process's cgroup (v1 or v2) and its ancestors.
func readMemoryLimits() memoryLimits {
	available := uint64(math.MaxInt64)
	if proc, err := procfs.NewDefaultFS(); err == nil {
		if m, err := proc.Meminfo(); err == nil && m.MemAvailableBytes != nil {
			available = *m.MemAvailableBytes
		}
	}
	return newMemoryLimits(memlimit.FromCgroup, available, debug.SetMemoryLimit(-1), int64(readMemory().HeapAlloc))
}

// newMemoryLimits leaves a third of the memory to the kernel and to other processes
// of the container. The live heap counts four times: each sample copies a loaded
// trace, and a limit close to the live heap would keep the GC running.
func newMemoryLimits(cgroup memlimit.Provider, available uint64, goLimit, live int64) memoryLimits {
	if limit, err := cgroup(); err == nil { // an error means no limit, or no cgroups
		available = min(available, limit)
	}
	always := min(int64(available/3*2), goLimit)
	return memoryLimits{always, min(always, garbageBytes+4*live), ballastBytes}
}

// tight reports whether the limit makes the GC run more often than [GCBallast] does.
func (l memoryLimits) tight() bool { return l.always < 3*ballastBytes }
