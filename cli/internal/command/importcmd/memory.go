package importcmd

import (
	"math"
	"runtime"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/prometheus/procfs"

	"xidlab/internal/limit"
)

func init() { limit.Memory = importMemory }

// saveMemory sets up the Go runtime for an import, and returns the function that undoes this.
func saveMemory() (restore func()) {
	percent := debug.SetGCPercent(25) // the heap has few pointers, so frequent collections cost little
	procs := 0                        // changes nothing
	if addressSpaceIsLimited() {      // glibc reserves 72 MiB for each thread that the Go GC starts
		procs = runtime.GOMAXPROCS(min(runtime.GOMAXPROCS(0), 2))
	}
	return func() {
		debug.SetGCPercent(percent)
		runtime.GOMAXPROCS(procs)
	}
}

func addressSpaceIsLimited() bool {
	self, err := procfs.Self()
	if err != nil {
		return false
	}
	limits, err := self.Limits()
	return err == nil && limits.AddressSpace < math.MaxInt64
}

// importMemory returns the memory that a trace may take, or 0 if the system does not tell.
func importMemory() int64 {
	left := uint64(math.MaxInt64)
	if limit, err := memlimit.FromCgroup(); err == nil { // an error means no limit, or no cgroups
		left = min(left, limit)
	}
	if proc, err := procfs.NewDefaultFS(); err == nil {
		left = min(left, memoryLeft(proc))
	}
	if left == math.MaxInt64 {
		return 0
	}
	// The reserve is for buffers, for threads, and for the Go heap, which grows by 64 MiB at a time.
	const reserve = 256 << 20
	return int64(max(left-min(reserve, left/4*3), 1))
}

// memoryLeft returns the least of the free memory and of what ulimit -v and ulimit -d leave.
func memoryLeft(proc procfs.FS) uint64 {
	left := uint64(math.MaxInt64)
	if m, err := proc.Meminfo(); err == nil && m.MemAvailableBytes != nil && m.SwapFreeBytes != nil {
		left = *m.MemAvailableBytes + *m.SwapFreeBytes
	}
	self, err := proc.Self()
	if err != nil {
		return left
	}
	limits, limitsErr := self.Limits()
	used, statusErr := self.NewStatus()
	if limitsErr != nil || statusErr != nil {
		return left
	}
	return min(left, limits.AddressSpace-min(used.VmSize, limits.AddressSpace), limits.DataSize-min(used.VmData, limits.DataSize))
}
