package result

import (
	"fmt"
	"time"

	"xidlab/harness/pin"
)

// A Contamination records the external load during a sample. A value that the system does not report
// is Unknown (-1).
type Contamination struct {
	RunDelay    time.Duration `json:"run_delay_ns"` // total time that the workers were runnable but waiting for a CPU
	Own         time.Duration `json:"own_ns"`       // CPU time of the process's other threads, such as the Go GC and scheduler
	Voluntary   int64         `json:"voluntary"`    // context switches of workers that blocked
	Involuntary int64         `json:"involuntary"`  // context switches of workers that lost their CPU
	Faults      int64         `json:"faults"`       // page faults of workers
	Steal       time.Duration `json:"steal_ns"`     // CPU time taken by the hypervisor, summed over the machine's CPUs
	Pressure    time.Duration `json:"pressure_ns"`  // time in which some task on the machine waited for a CPU
	CoRun       float64       `json:"co_run"`       // smallest share, 0 to 1, of a CPU that a worker got
	Moved       bool          `json:"moved"`        // a pinned worker was found on another CPU
}

// NewContamination summarizes the external load during a sample with the given wall time and thread
// count. For pinned workers, usages holds each worker's change in [pin.ThreadUsage] over the sample,
// and process the change in [pin.ProcessUsage]. Unpinned workers have no threads of their own, so
// usages then holds only the usage of the process.
func NewContamination(wall time.Duration, threads int, usages []pin.Usage, process pin.Usage, machine pin.Disturbance) Contamination {
	c := Contamination{Steal: machine.Steal, Pressure: machine.Pressure, CoRun: pin.Unknown}
	if len(usages) == 0 {
		c.RunDelay, c.Voluntary, c.Involuntary, c.Faults = pin.Unknown, pin.Unknown, pin.Unknown, pin.Unknown
		return c
	}
	workers := time.Duration(0)
	for _, u := range usages {
		workers = plus(workers, u.CPU)
	}
	if process.CPU != pin.Unknown && workers != pin.Unknown {
		c.Own = max(process.CPU-workers, 0)
	}
	each := wall * time.Duration(threads) / time.Duration(len(usages))
	for _, u := range usages {
		c.RunDelay = plus(c.RunDelay, u.RunDelay)
		c.Voluntary = plus(c.Voluntary, u.Voluntary)
		c.Involuntary = plus(c.Involuntary, u.Involuntary)
		c.Faults = plus(c.Faults, u.Faults)
		if share := u.Share(each); share != pin.Unknown && (c.CoRun == pin.Unknown || share < c.CoRun) {
			c.CoRun = share
		}
	}
	return c
}

func plus[T ~int64](a, b T) T {
	if a == pin.Unknown || b == pin.Unknown {
		return pin.Unknown
	}
	return a + b
}

const (
	// Tolerated is the fraction of a worker's CPU time that other processes may take before a sample
	// counts as affected by external load.
	Tolerated = 0.05
	// stealTick is the resolution of steal: one tick of it may have been stolen
	// before the slice began.
	stealTick = 10 * time.Millisecond
)

// Contaminated describes in a few words the external load that makes the sample unreliable, or
// returns "" if none was detected. The decision does not depend on the sample's number of ops, so
// omitting such samples introduces no bias.
func (s Slice) Contaminated() string {
	c := s.Contamination
	switch {
	case c.Moved:
		return "a worker was moved off its CPU"
	case c.RunDelay != pin.Unknown && c.CoRun != pin.Unknown && c.CoRun < 1-Tolerated && (c.Own == 0 || (c.RunDelay-c.Own).Seconds() > Tolerated*s.Seconds):
		// Without the run delay, a low share may be due to blocking on locks. What
		// the program's own threads account for is a part of what the variant
		// costs: a lock that parks its waiters needs the scheduler, garbage needs
		// the collector. If that were left out, those variants would be judged by
		// the slices in which it did not happen.
		return fmt.Sprintf("a worker waited %.0f %% of its time for a CPU", 100*(1-c.CoRun))
	case c.Steal != pin.Unknown && (c.Steal-stealTick).Seconds() > Tolerated*s.Seconds*float64(len(s.WorkerOps)):
		return fmt.Sprintf("the hypervisor took %v", c.Steal)
	}
	return ""
}

// Apart reports whether the sample's workers may never have run at the same time. For example, two
// threads that each got half a CPU may have taken turns. Such a sample does not measure
// contention.
func (s Slice) Apart() bool {
	return len(s.WorkerOps) > 1 && s.Contamination.CoRun != pin.Unknown && s.Contamination.CoRun <= 0.5
}
