// Package job has the messages between xbench predict and its simulator processes.
package job

import (
	"xidlab/internal/evidence"
	"xidlab/internal/machine"
)

// A Job asks for one simulation.
type Job struct {
	Variant  string           `json:"variant"`
	Workload string           `json:"workload"`
	Trace    string           `json:"trace,omitempty"` // the file that the workload replays, or BuiltInTrace
	Cores    int              `json:"cores"`
	Pinned   bool             `json:"pinned"`
	Seed     uint64           `json:"seed"`
	Machine  evidence.Profile `json:"machine"`
	Limits   machine.Limits   `json:"limits"`
}

// Variable is the environment variable that holds the Job of a simulator process, as JSON.
const Variable = "XBENCH_JOB"

// BuiltInTrace stands for the recorded pgbench trace.
const BuiltInTrace = "-"

// An Outcome answers a Job.
type Outcome struct {
	machine.Result
	Stalls []Stall `json:"stalls"` // worst first

	Lacks   string `json:"lacks,omitempty"`   // the capability for which the workload was skipped
	Failure string `json:"failure,omitempty"` // a contract violation, panic or deadlock
}

// A Stall is the contention on the cache line of a field, summed over all its instances.
type Stall struct {
	Field     string  `json:"field"`
	Transfers float64 `json:"transfers"`
	Time      float64 `json:"time"` // that cores waited for the line, or for a lock on it
}
