// Package sample takes the samples of one stage of a run.
//
// [Measure] runs every variant on every workload at every thread count, in samples of about ten
// milliseconds, and passes the samples to a [result.Recorder]. One such combination is a benchmark
// case. In identifiers, a sample is called a slice and a benchmark case a row. The measurements
// have three properties:
//
//   - Only steady work is timed. Workers meet at a barrier, ramp up before the
//     measurement window, and record their own start and end times. Unless they
//     outnumber the CPUs, they keep working until the last window has closed.
//   - Variants are interleaved. A machine's speed drifts over seconds, so every
//     variant of a workload runs one sample before any runs its next, in a new
//     random order each round. The reference cases, which measure the machine
//     itself, are interleaved with them.
//   - Setup is not timed. Random choices are generated beforehand, every sample
//     has a fresh manager, and latencies are measured in separate samples.
//
// Each sample records the external load that affected it.
package sample
