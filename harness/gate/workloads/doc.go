// Package workloads provides the workloads of xbench as Go benchmarks, because the
// gate can measure only Go test binaries. The package's test file runs them on the
// built-in variants.
//
// You can also run them with go test:
//
//	go test -run '^$' -bench 'Workload/txn/variant=epoch$' -cpu 1,2 ./harness/gate/workloads
package workloads
