// Package workloads provides the workloads of xbench as Go benchmarks, because the
// gate can measure only Go test binaries. The package's test file runs them on the
// built-in variants.
//
// You can also run them with go test:
//
//	go test -run '^$' -bench 'Workload/txn/variant=epoch$' -cpu 1,2 ./harness/gate/workloads
//
// These are the default workloads, with their threads:
//
//	autocommit, txn-snapshot with 16 and 256 open, read-mostly, long-readers, scan  1
//	txn                                                                             1, 2
//	stalled-vacuum, on epoch                                                        1
//	optional: session-guarded, session-horizon, session-rollback, ycsb-a            1, 2
//	optional: pgbench-mixed                                                         1
//
// A workload that -workload names is never optional, and neither are the first two optional ones on one thread of a
// design with only sessions. -workload also takes ycsb-a to ycsb-c and tpc-b, with or without /rows=10000 and
// /workers=256. pipeline is measured only if -variant names it. A change to package core reaches all designs, and needs
// about -budget 15m. The workloads check their results, so a manager that loses a row is an ERROR. ../methods_test.go
// lists what none of them times.
//
// The base must be release 0.9.0 or later. Both sides use the working tree's harness, so a change to it is INCONCLUSIVE
// without -accept harness. To measure a change to the store, let each side use its own code:
//
//	xbench gate -base main -pkg ./harness/gate/workloads -bench 'Workload/(ycsb|tpc)/rows=10000$/variant=epoch$'
package workloads
