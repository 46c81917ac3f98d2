// Package measure times managers on real threads.
//
// [Run] takes variants, and a [Config] that may select workloads, CPUs and a duration. It plans its stages, and runs
// them: a short check, the endurance runs, the workloads, and the stages on the store. It saves the samples in a result
// file as it goes, and returns that file. [Fitness] says whether a machine suits such measurements, and package
// workloads is the catalogue. Read configure.go first, which makes the plan, and then stages.go. Package
// internal/sample takes the samples.
package measure
