// Package result defines the results of a benchmark run, with their files, statistics and tables.
//
// A [Run] is one invocation of xbench run on one machine. It has a [Row], or benchmark case, for each
// combination of workload, variant, parameters and thread count. A row holds the raw samples, each a
// [Slice]. A [Recorder] writes a run as it progresses, [Load] reads it back, and [Run.Figures] and
// [WriteTables] summarize it.
//
// # Files
//
// Each machine has a folder named by its fingerprint, and each run has two files there. The file in
// the Go benchmark format is for benchstat and similar tools:
//
//	benchstat -col /variant results/FINGERPRINT/RUN.bench
//
// The JSON file has everything: the environment, and every sample with its external load. [Schema] is
// its version.
//
// The results of the other commands lie beside these files, as TIME-KIND.json. [SaveEvidence] writes one, and [Open]
// reads a file of either sort. Files of earlier releases are migrated as they are read, in migrate.go and
// migrate_evidence.go.
package result
