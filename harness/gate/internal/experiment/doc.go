// Package experiment builds two sides, measures their benchmarks in blocks, and judges the blocks. The comment of
// package gate has the method.
//
// [Open] builds the sides, [Experiment.Start] calibrates, [Run] measures, and [Experiment.Result] concludes. Read
// prepare.go first, and then run.go.
package experiment
