// Package verdict decides what a run shows.
//
// [Decide] takes the samples of a run, and returns a [Verdict], which is a plain value without sentences. The terminal,
// the plots, the report, the CSV table and the stored choices only print that value. Package scorecard puts it into
// words, and package compare judges two variants or two runs case by case. Read verdict.go first.
package verdict
