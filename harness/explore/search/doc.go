// Package search runs the model checker's programs on variants, in worker processes.
//
// Run takes variants, programs and a budget, and returns a Report with the verdict and the evidence. It saves each
// violation in a file, which Replay runs again. MutantRun kills mutants. Read search.go first.
//
// All but [FindMutant] needs the build tag sim.
//
// Five families of generated programs share a quarter of the budget. They use all operations except the serializable
// ones.
//
//	generated-pairs      Two threads make one call each, on several states of the manager.
//	generated-rounds     One thread makes one call, while another finishes a transaction, reads and vacuums.
//	generated-sequences  One thread makes about 300 random calls, which the seed chooses.
//	generated-queues     Four or five threads commit, abort or read at once, in random schedules.
//	generated-leftovers  Snapshots follow a refused call, or a session closes beside a horizon.
//
// If the budget ends before most searches have started, they run again with at least 200 ms each. A budget below 1 ms
// gives no verdict. Minimizing a failure may add a tenth of the budget. If the manager's steps have changed since a
// failure was saved, its replay tries all schedules of that program.
package search
