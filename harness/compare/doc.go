// Package compare says whether one side of a measurement is slower than another:
// two variants inside one run ([Variants]), two runs ([Runs]), or two outputs of
// go test -bench ([Outputs], which has its own rule for the verdict).
//
// # What is compared
//
// Inside a run the slices of two variants are pairs: they were measured next to one
// another, in an order that a coin decided. If nothing differs, which of a pair took
// longer is a fair coin too, whatever the machine does meanwhile; so the interval of
// the median ratio is exact.
//
// Two runs are of different minutes, and what differs may be the machine. Their
// slices are no pairs, and tests that take them for independent samples find
// differences that are not there. So the interval is widened by as far as the
// machine itself moved: the reference rows, in both runs, say how far.
//
// Two machines have no times in common. What may be compared is the ratio of each
// variant to the baseline, which is of pairs on each machine.
//
// # The verdict
//
// All intervals together hold with the given confidence (95 %), so each is wider,
// by the number of rows (Bonferroni). A row is [Same] if its interval lies within
// the margin (5 %), [Slower] or [Faster] if it lies on one side of 1, and otherwise
// [Undecided], which more slices may change. Slices that other work disturbed are
// left out, the pair as a whole; the rule does not look at the times.
package compare
