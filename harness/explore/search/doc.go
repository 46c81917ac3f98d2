// Package search runs the model checker's programs on variants, in worker processes.
//
// Run takes variants, programs and a budget, and returns a Report with the verdict and the evidence. It saves each
// violation in a file, which Replay runs again. MutantRun kills mutants. Read search.go first.
//
// All but [FindMutant] needs the build tag sim.
package search
