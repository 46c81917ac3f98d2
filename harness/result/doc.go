// Package result reads and writes the stored files: runs, and the evidence of the other commands.
//
// [Load] takes the path of a run, and returns it in today's form. A [Recorder] writes a run as it progresses, and
// [WriteTables] prints its cases. The packages measured and evidence have the types. Read load.go first.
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
