// Package levels runs workloads on the store of package mvcc, at a given isolation
// level and over a given manager. It returns a history for package isolation to
// check, and counts serialization failures and false positives.
//
// Failures and anomalies depend on how transactions overlap. By default one
// goroutine interleaves the workers' steps in an order derived from the seed. All
// workers then have open transactions at once on any machine, and the same seed
// gives the same history if the manager is deterministic. With Parallel, each worker
// is a goroutine that yields frequently.
package levels
