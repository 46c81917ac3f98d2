// Package report turns the results of one machine into a page for a design review.
//
// [Stored] reads result files. [New] takes them and returns a [Report] of sections, tables and plots, which [WriteHTML]
// and [WriteMarkdown] write. [Stored.Plot] writes single plots, slides and CSV tables. Read model.go first.
//
// The recommendation is that of the main run, without the variants that failed a check.
//
// The main run is preferably complete, then of the newest code, then a comparison of variants without more threads
// than CPUs, then one with the store stage, and then the largest. Runs with -costs or -rate do not replace other runs,
// and neither does a subset.
// A violation counts until a newer check of the same kind passes that variant on the same program or workload.
// The short check of xbench run resolves only a violation that it found itself, and only if the code has changed.
//
// The page has no script. To stay near 1.5 MB, a large one leaves out tooltips and its last plots, but no table.
package report
