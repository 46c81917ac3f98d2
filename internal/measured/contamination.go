package measured

import (
	"cmp"
	"fmt"
	"time"
)

// NotMeasured stands for a figure that the system does not report. It equals pin.Unknown.
const NotMeasured = -1

// A Contamination records the external load during a sample. A value that the system does not report
// is -1.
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
// omitting such samples introduces no bias. [Run.Disturbed] also knows which waits are by design.
func (s Slice) Contaminated() string {
	c := s.Contamination
	switch {
	case s.Busy:
		return "the machine was busy"
	case c.Moved:
		return "a worker was moved off its CPU"
	case c.RunDelay != NotMeasured && s.lost(Tolerated, c.Own) && c.CoRun < 1-Tolerated:
		// Without the run delay, a low share may be due to blocking on locks. What
		// the program's own threads account for is a part of what the variant
		// costs: a lock that parks its waiters needs the scheduler, garbage needs
		// the collector. If that were left out, those variants would be judged by
		// the slices in which it did not happen.
		return fmt.Sprintf("a worker waited %.0f %% of its time for a CPU", 100*(1-c.CoRun))
	case c.Steal != NotMeasured && (c.Steal-stealTick).Seconds() > Tolerated*s.Seconds*s.cpus():
		return fmt.Sprintf("the hypervisor took %v", c.Steal)
	}
	return ""
}

func (s Slice) cpus() float64 { return float64(cmp.Or(s.CPUs, len(s.WorkerOps))) }

// lost reports whether the workers together waited for a CPU longer than if every second one had lost this
// share of its time. The time own does not count. So one short wait among many workers is no disturbance.
func (s Slice) lost(share float64, own time.Duration) bool {
	c := s.Contamination
	if c.CoRun == NotMeasured || own == 0 && (s.cpus() <= 2 || c.RunDelay <= 0) {
		return c.CoRun != NotMeasured // the callers have judged the worst worker, and the total adds nothing
	}
	return (c.RunDelay - own).Seconds() > share*s.Seconds*max(s.cpus()/2, 1)
}

// Apart reports whether the sample's workers may never have run at the same time. For example, two
// threads that each got half a CPU may have taken turns. Such a sample does not measure
// contention.
func (s Slice) Apart() bool {
	return len(s.WorkerOps) > 1 && s.Contamination.CoRun <= 0.5 && s.lost(0.5, 0)
}

// Disturbed reports whether any of these samples of a row is [Slice.Contaminated] or [Slice.Apart], not counting
// the waits that occur on an idle machine too. All outputs judge throughputs and response times by this rule.
func (r *Run) Disturbed(row *Row, samples ...Slice) bool {
	contaminated, apart := r.judge(row, samples)
	return contaminated+apart > 0
}

// judge counts the samples for [Run.Disturbed]. Workers wait by design if they outnumber the CPUs, if they yield
// as those of the store do, or if they are unpinned and wake each other. Their waits show external load only
// if the machine was busy, and the samples do not say when.
func (r *Run) judge(row *Row, samples []Slice) (contaminated, apart int) {
	cpus, yield := r.Env.CPUs(), row.Facts.Kind == KindStore
	busy := r.Busy && !r.Facts.MarksLoad
	for _, s := range samples {
		if s.CPUs == 0 && row.Threads > cpus {
			s.CPUs = cpus // it stays 0 if the machine is unknown
		}
		takeTurns := s.CPUs > 0 || yield
		if !takeTurns && s.Apart() {
			apart++
		}
		if !busy && (takeTurns || r.Unpinned && !row.Pinned) {
			s.Contamination.RunDelay = NotMeasured
		}
		if s.Contaminated() != "" {
			contaminated++
		}
	}
	return contaminated, apart
}
