// Package workloads has the workloads of xbench as Go benchmarks, for the gate,
// whose unit is a test binary with a fixed number of iterations. Its own test runs
// the built-in variants.
//
// Go's own tool runs it too:
//
//	go test -run '^$' -bench 'Workload/txn/variant=epoch$' -cpu 1,2 ./harness/gate/workloads
package workloads
