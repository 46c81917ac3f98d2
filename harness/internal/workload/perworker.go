package workload

import "xidlab/core"

// PerWorker is a manager that gives each worker its own handle, for example to record calls without
// sharing state between workers.
type PerWorker interface {
	core.Manager
	// Worker returns the handle through which the i'th worker of a run calls the manager. All handles
	// refer to the same manager and have its capabilities.
	Worker(i int) core.Manager
}

// For returns the manager that the i'th worker of a run on m calls: m itself, unless m is a
// [PerWorker]. Every [Load] uses it for its workers, and calls m directly during setup and cleanup.
func For(m core.Manager, i int) core.Manager {
	if p, ok := m.(PerWorker); ok {
		return p.Worker(i)
	}
	return m
}
