package host

import (
	"fmt"
	"math"
	"os"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// Limits are those that the list of CPUs does not show. The zero value has none.
type Limits struct {
	CPUs   float64 // the cgroup's quota
	Memory int64   // the cgroup's limit, in bytes
	// FastCPUs is the number of fast CPUs of a hybrid processor, on a system that does not say which they are.
	FastCPUs int
}

// ReadLimits returns the limits of this process.
func ReadLimits() Limits {
	l := Limits{FastCPUs: fastCPUs()}
	l.CPUs, _ = cgroupQuota(os.DirFS("/"))
	if bytes, err := memlimit.FromCgroup(); err == nil { // an error means no limit, or no cgroups
		l.Memory = int64(min(bytes, math.MaxInt64))
	}
	return l
}

// Threads returns how many busy threads fit the quota on so many CPUs, and at least 1. Unlike the Go runtime,
// it rounds down, because the kernel stops all threads once they have used the quota.
func (l Limits) Threads(cpus int) int {
	if l.Throttles(cpus) {
		return max(int(l.CPUs), 1)
	}
	return cpus
}

// Throttles reports whether so many busy threads exceed the quota.
func (l Limits) Throttles(threads int) bool { return l.CPUs > 0 && l.CPUs < float64(threads) }

// Quota describes the quota, as in "a CPU quota of 2.5".
func (l Limits) Quota() string { return fmt.Sprintf("a CPU quota of %.4g", l.CPUs) }
