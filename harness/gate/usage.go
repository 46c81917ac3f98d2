package gate

import (
	"fmt"
	"time"
)

// A Usage is what the system tells about a process that has ended, and about the
// CPUs that it ran on in the meantime. Each field may be Unknown.
type Usage struct {
	RunDelay time.Duration // how long its first thread was runnable but had no CPU
	Steal    time.Duration // taken from these CPUs by the hypervisor, in ticks of 10 ms
	CoRun    float64       // the smallest share of a CPU that a worker got, if the benchmark reports the unit "co-run"
}

// A Usual is what a process of a benchmark loses by itself: its own threads (the
// runtime's monitor, the collector) take turns on the CPUs that it is pinned to.
// It is known before the first block, from some runs of each side.
type Usual struct {
	RunDelay time.Duration `json:"run_delay_ns"` // the least of these runs, or Unknown
	CoRun    float64       `json:"co_run"`       // the largest, or Unknown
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

// Disturbance says in a few words what disturbed a process, which was meant to
// take so long, so much that its time is in doubt; or "" if nothing is known to
// have.
//
// It sees neither how long the benchmark took nor which side it was: so it cannot
// favour one. (What the process loses because it blocks is no disturbance: it may
// be the regression.)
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
