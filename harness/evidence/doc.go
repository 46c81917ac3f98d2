// Package evidence stores the results of the xbench commands other than run: model checker
// searches, the results of mutation tests, stress checks, anomalies by isolation level, the gate's
// error rates, and predictions. Its files are stored beside those of benchmark runs, so that a
// report can use both:
//
//	results/FINGERPRINT/TIME.json       a benchmark run, of package result
//	results/FINGERPRINT/TIME-KIND.json  another result, of this package
//
// A [File] is the result of one command. [File.Write] writes it, [Load] reads it back, [Open]
// reads a [File] or a benchmark run, and [Latest] finds the files for a report. An [Interleaving]
// is a counterexample; [Interleaving.Markdown] and [Interleaving.String] show it as a table with a
// column for each thread.
package evidence
