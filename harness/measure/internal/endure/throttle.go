package endure

import (
	"runtime/metrics"
	"time"

	"xidlab/internal/pin"
)

// A CPUTime has two totals of this process. A quota, a stop signal or another process makes Got fall behind Wanted.
type CPUTime struct {
	Wanted time.Duration // the elapsed time for which the processors of the Go scheduler were not idle
	Got    time.Duration // the CPU time by the kernel's count, or pin.Unknown
}

// ReadCPUTime must directly follow a cycle of the Go GC, because the runtime updates its totals only then.
func ReadCPUTime() CPUTime {
	s := []metrics.Sample{{Name: "/cpu/classes/total:cpu-seconds"}, {Name: "/cpu/classes/idle:cpu-seconds"}}
	metrics.Read(s)
	seconds := s[0].Value.Float64() - s[1].Value.Float64()
	return CPUTime{Wanted: time.Duration(seconds * float64(time.Second)), Got: pin.ProcessUsage().CPU}
}

// A process with fullShare of the wanted CPU time counts as not throttled.
const fullShare, leastShare = 0.9, 0.001

// watchCPU returns a function that tells, after the workers have ended, which share of its time the process has lost
// to throttling. Missing CPU time alone can be the manager's fault, because a contended lock loses time while its
// threads wake up. So it counts only beside external load, or as far as all workers paused at once. Such a pause alone
// can be the manager's fault too, because a slow call can block all workers.
func (r *run) watchCPU() (lost func() float64) {
	if r.CPUTime == nil {
		return func() float64 { return 0 }
	}
	before, busy := r.CPUTime(), func() bool { return false }
	if r.WatchLoad != nil {
		busy = r.WatchLoad()
	}
	return func() float64 {
		now := r.CPUTime()
		got, wanted := float64(now.Got-before.Got), float64(now.Wanted-before.Wanted)
		if now.Got == pin.Unknown || got >= fullShare*wanted {
			return 0
		}
		missing := 1 - max(got/wanted, leastShare)
		if busy() {
			return missing
		}
		return min(missing, float64(r.monitor.paused)/float64(max(r.monitor.now, 1)))
	}
}
