package core

// An Explainer reports counters that help to explain its performance. They are
// diagnostics and not part of the contract: each manager chooses its own
// counters, and may have none.
type Explainer interface {
	// Counters returns the manager's counters, always with the same names in the
	// same order. The values are not read atomically. The call may scan the
	// manager's whole state and wait for slow operations, so keep it out of timed
	// code.
	Counters() []Counter
}

// A Counter is one internal statistic of a manager.
type Counter struct {
	// Name is a short metric name in the plural, such as "snapshot-retries".
	// Meaning says what is counted and what it costs, in a phrase that starts in
	// lower case and has no full stop.
	Name, Meaning string

	// Value is the total since the manager was created, and never decreases. For a
	// gauge it is the current level.
	Value uint64
	Gauge bool
}
