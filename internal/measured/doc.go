// Package measured has what a run of xbench run has measured, and the figures of its cases. Nearly every job shares
// these types. Package harness/result reads and writes their files.
//
// A [Run] is one invocation of xbench run on one machine. It has a [Row], or benchmark case, for each combination of
// workload, variant, parameters and thread count. A row holds the raw samples, each a [Slice]. [Index.Figures] summarizes
// them.
package measured
