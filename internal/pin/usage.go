package pin

import "time"

// A Usage is the cumulative CPU time and scheduling statistics of a thread or process. Use [Usage.Sub]
// to get the usage of an interval. Each field may be Unknown.
type Usage struct {
	CPU         time.Duration `json:"cpu_ns"`       // time on a CPU
	RunDelay    time.Duration `json:"run_delay_ns"` // time runnable but waiting for a CPU
	Voluntary   int64         `json:"voluntary"`    // context switches because the thread blocked
	Involuntary int64         `json:"involuntary"`  // context switches because another thread took the CPU
	Faults      int64         `json:"faults"`       // page faults
}

// Sub returns the usage since before. A field is Unknown if it is Unknown in either operand.
func (u Usage) Sub(before Usage) Usage {
	return Usage{
		CPU:         since(u.CPU, before.CPU),
		RunDelay:    since(u.RunDelay, before.RunDelay),
		Voluntary:   since(u.Voluntary, before.Voluntary),
		Involuntary: since(u.Involuntary, before.Involuntary),
		Faults:      since(u.Faults, before.Faults),
	}
}

// Share returns the fraction, 0 to 1, of its runnable time that the thread spent on a CPU: CPU /
// (CPU + RunDelay). Time blocked on a lock is not counted, nor is time that a goroutine waits for
// the Go scheduler, so measure with at most GOMAXPROCS workers. If the run delay is Unknown, the
// denominator is the argument wall, the elapsed time. If the CPU time is Unknown, so is the
// result.
func (u Usage) Share(wall time.Duration) float64 {
	if u.CPU == Unknown {
		return Unknown
	}
	wanted := wall
	if u.RunDelay != Unknown {
		wanted = u.CPU + u.RunDelay
	}
	if wanted <= 0 {
		return 1
	}
	return min(float64(u.CPU)/float64(wanted), 1)
}

// A Disturbance holds the machine's cumulative steal time and CPU pressure. Either field may be
// Unknown.
type Disturbance struct {
	Steal    time.Duration `json:"steal_ns"`    // CPU time that the hypervisor gave to other guests, summed over all CPUs; the resolution is usually 10 ms
	Pressure time.Duration `json:"pressure_ns"` // time in which any task on the machine, including this process, waited for a CPU (Linux PSI)
}

// Sub returns the change since before. A field is Unknown if it is Unknown in either operand.
func (d Disturbance) Sub(before Disturbance) Disturbance {
	return Disturbance{Steal: since(d.Steal, before.Steal), Pressure: since(d.Pressure, before.Pressure)}
}

func since[T ~int64](now, before T) T {
	if now == Unknown || before == Unknown {
		return Unknown
	}
	return max(now-before, 0) // steal may step backwards after a migration of the guest
}
