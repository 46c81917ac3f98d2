// Package sheet writes the cases of runs as a CSV table for a spreadsheet.
//
// The columns stage, workload, variant, threads and mode identify a case, together with a column for each parameter.
// flush_us is in microseconds, workers is in threads, and the parameters of a design from -with start with variant_.
// The columns machine and started identify the run. These have the figures:
//
//   - unit, median, low, high and samples give the median, with a 95 % confidence interval if there are six samples.
//   - baseline, ratio, ratio_low and ratio_high give the speed-up, which is the median ratio of paired samples.
//   - p99 is a percentile of the response times, and conflicts_percent the share of transactions with a write conflict.
//   - note says, for example, that a figure is unreliable, or that the variant is a model.
//
// The stage says what a row measures:
//
//   - memory comes first, with the heap growth and the old versions beside each long reader, without an interval.
//   - workloads, store, curve, work, padding and an old file's final give throughput.
//   - reference measures the machine without a manager, and the store on a costless one.
//   - responses and clients give response times, endurance its median throughput, and check the checked operations.
//     These have no interval and no ratio.
//   - skipped and failed list the cases without a figure. A variant that violated the contract has a row only in
//     failed.
//   - verdict comes last, with the speed-ups of the short table. Its note names the choice and the scope.
//
// A name gets a leading apostrophe if a spreadsheet could read it as a formula, a number or a date.
package sheet
