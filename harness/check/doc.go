// Package check runs managers on real threads, and decides whether they keep the contract of package core.
//
// [Run] takes variants and a budget. It runs the conformance suite, records and judges the calls of concurrent
// workers, and runs the scale check. It returns a [Report] with the verdict and the evidence. [Histories] judges
// recordings that are files. Package survey does the same for isolation levels. Read subject.go first.
//
// A call is a deadlock if it stays blocked or asleep for about six seconds, while no goroutine of the manager runs. A
// call that loops is reported after a minute. The calls of a history do not show such a failure, a panic or a horizon
// that is too low. A saved recording therefore names it, and fails again when it is checked. With a trace, each
// recording replays about 30,000 consecutive operations from a random place.
//
// A manager with only sessions cannot be asked about an xid. So each transaction writes one row, and the checks test
// the visibility of that row. If any reader cannot see it, its mark must not be below the horizon.
package check
