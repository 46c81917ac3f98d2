package experiment

import (
	"fmt"
	"time"
)

// A Usage holds the operating system's statistics for a finished process and for the CPUs that it ran
// on. Each field may be Unknown.
type Usage struct {
	RunDelay time.Duration // how long the process's first thread was runnable but had no CPU
	Steal    time.Duration // time that the hypervisor took from the process's CPUs, at a resolution of 10 ms
	CoRun    float64       // the smallest share of a CPU that a worker got, if the benchmark reports the unit "co-run"
}

// A Usual is the CPU time that a benchmark process loses even without external load, because its
// own background threads (the runtime's monitor, the Go GC) share the CPUs that it is pinned to.
// It is measured on a few calibration runs of each side.
type Usual struct {
	RunDelay time.Duration `json:"run_delay_ns"` // the minimum over the calibration runs, or Unknown
	CoRun    float64       `json:"co_run"`       // the maximum over the calibration runs, or Unknown
}

// learn takes another run into u.
func (u *Usual) learn(use Usage) {
	if use.RunDelay != Unknown && (u.RunDelay == Unknown || use.RunDelay < u.RunDelay) {
		u.RunDelay = use.RunDelay
	}
	u.CoRun = max(u.CoRun, use.CoRun)
}

// tolerated is the share of its time that a process may lose to others; and of its
// run delay, what may be chance.
const (
	tolerated = 0.05
	chance    = time.Millisecond / 2
)

// Disturbance describes in a few words the external load that makes a process's time unreliable, given
// its intended duration. It returns "" if no such load was detected.
//
// It uses neither the measured time nor the side, so it cannot favour a side. Time that the process
// spends blocked is not external load, because it may be the regression itself.
func Disturbance(u Usage, usual Usual, meant time.Duration) string {
	switch {
	case u.Steal != Unknown && u.Steal > time.Duration(tolerated*float64(meant)):
		return fmt.Sprintf("the hypervisor took %v", u.Steal.Round(time.Millisecond))
	case u.CoRun != Unknown && usual.CoRun != Unknown:
		if lost := usual.CoRun - u.CoRun; lost > tolerated {
			return fmt.Sprintf("a worker waited %.0f %% of its time for a CPU", 100*(1-u.CoRun))
		}
	case u.RunDelay != Unknown && usual.RunDelay != Unknown:
		if u.RunDelay-usual.RunDelay > chance+time.Duration(tolerated*float64(meant)) {
			return fmt.Sprintf("it waited %v for a CPU", u.RunDelay.Round(time.Millisecond/10))
		}
	}
	return ""
}
