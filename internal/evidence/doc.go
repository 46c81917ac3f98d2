// Package evidence has the results of the xbench commands other than run, as plain values: model checker searches, the
// results of mutation tests, stress checks, anomalies by isolation level, the gate's error rates, and predictions. It
// also has the descriptions that these share with a benchmark run, such as [Env] and [Design].
//
// Read file.go first. A [File] is the result of one command. Package result reads and writes it, so this package needs
// no other module. An [Interleaving] is a counterexample; [Interleaving.Markdown] and [Interleaving.String] show it as a
// table with a column for each thread.
package evidence
