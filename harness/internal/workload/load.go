// Package workload defines the workloads that benchmarks run on a manager.
package workload

import "xidlab/core"

// A Load is a workload: a named mix of operations, or a recorded trace. It is immutable and may be
// started on many managers.
type Load interface {
	// Name returns the name used in results and on the command line.
	Name() string
	// Start prepares a fresh manager (idle transactions, finished xids to look up) and returns a run
	// with the given number of workers. It makes all random choices here, from the seed, so that they
	// are not timed. The error wraps [ErrUnsupported] if m lacks a capability; any other error means
	// that m violated the contract.
	Start(m core.Manager, workers int, seed uint64) (Run, error)
}

// A Run is one execution of a [Load] on one manager.
type Run interface {
	// Worker returns the i'th worker, 0 <= i < workers. Each is used by one
	// goroutine; workers share nothing but the manager.
	Worker(i int) Worker
	// Finish is called once, after all workers have stopped. It returns the run's metrics other than
	// speed (horizon lag, retries, substitutions), and an error if a worker detected a contract
	// violation.
	Finish() ([]Metric, error)
}

// A Worker performs operations.
type Worker interface {
	// Step performs a short batch of work (microseconds) and returns the number of units done. The
	// Load defines the unit, which is a transaction in most mixes. If s is not nil, it times a sample
	// of the manager calls.
	Step(s *Sampler) (units int)
}

// A Metric is a named value that a run measures in addition to its speed.
type Metric struct {
	Name  string // written like a Go benchmark unit, such as "horizon-lag-xids"
	Value float64
}
