// Package check runs managers on real threads, and decides whether they keep the contract of package core.
//
// [Run] takes variants and a budget. It runs the conformance suite, records and judges the calls of concurrent
// workers, and runs the scale check. It returns a [Report] with the verdict and the evidence. [Histories] judges
// recordings that are files. Package survey does the same for isolation levels. Read subject.go first.
package check
