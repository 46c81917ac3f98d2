// Package compare says whether one side of a measurement is slower than another. [Run] takes two variants of one run,
// two runs, or two outputs of go test -bench, and returns a [Finding]. The last has its own rule for the verdict.
//
// # What is compared
//
// Within a run, the samples of two variants are paired: they were measured back to back in random
// order. If the variants are equally fast, the slower sample of a pair is a fair coin flip, whatever
// the noise. The confidence interval of the median ratio is therefore exact.
//
// Two runs are measured at different times, so a difference may come from the machine. Their samples
// are unpaired, and a test that treats them as independent finds false differences. The interval is
// therefore widened by the machine's drift, which the reference cases of both runs measure.
//
// Times from two machines are not comparable. Instead, the package compares each variant's ratio to
// the baseline, which comes from paired samples on each machine.
//
// # The verdict
//
// All intervals hold jointly with the given confidence (95 %), so each is widened for the number
// of benchmark cases (Bonferroni). A case is "same" if the interval of its ratio B/A lies within
// the margin (5 %) around 1, "slower" or "faster" if the interval excludes 1, and otherwise
// "undecided"; more samples may decide it. A sample affected by external load is dropped together
// with the other sample of its pair, by a rule that does not use the measured times.
//
// With 20 cases, each needs ten pairs. The column lag-1 shows how much each pair resembles the one before it. If it is
// far from 0, the interval may be too narrow. The cases of the store stage have a table and a joint confidence of their
// own. A case that needs more CPUs than one of two runs had is undecided.
//
// # Outputs of go test
//
// A verdict on one benchmark needs -count 4, on 20 it needs 6, and on 1000 it needs 9. Files from different processors
// or systems are refused.
//
// B/A is the Hodges-Lehmann estimate, with the interval of the Mann-Whitney U test. That assumes independent
// samples whose distributions differ by a factor. Samples with the same package, name and configuration are pooled.
//
//   - A configuration line such as "store: disk" makes a case for each value. Remove those lines to pool the values.
//     A key that changes with every sample is ignored, with a note. A key set within a package ends at its "ok" line.
//   - Only time is judged, unless a line such as "Unit MB/s better=higher" adds a unit. With assume=exact in that line, one sample suffices.
//   - -row matches Sum-8, example.com/p.Sum-8 or "Sum-8 store=disk".
//   - A line that shows a crash or damage may have a secret. Only standard error quotes it, and whole.
//   - The file x.bench stands for the run x.json if that lies beside it.
package compare
