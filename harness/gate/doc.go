// Package gate decides whether one build of a program is slower than another, even on a noisy machine.
//
// A benchmark is measured in blocks of four fresh processes that do the same work. A fair coin
// chooses the order ABBA or BAAB, where A is the base and B is the build under test. A block
// yields one number, x = ln((B·B)/(A·A))/2, from the four times. The tests use only the sign of x
// and whether x is below a limit. [Evidence] computes each test's e-value, a number that grows
// with the evidence against chance, and [Rule] turns those into a verdict. A block affected by
// external load is dropped; that decision does not depend on the measured times (see
// [Disturbance]).
//
// False FAILs are bounded as follows. If the builds are equal, the four processes of a block run
// the same code, however noisy, drifting or autocorrelated the machine is. The coin alone decides
// which of them are called A, and the opposite toss would turn x into -x. The signs are therefore
// independent fair coin flips, and the e-value is a martingale. By Ville's inequality it reaches
// m/alpha with probability at most alpha/m, so any of m benchmarks does so with probability at
// most alpha, whenever the run stops. A FAIL needs no other assumption. The rate at which real
// slowdowns are detected depends on the noise; [SelfTest] measures it.
//
// Samples are short, so that a verdict is cheap. [LongSamples] check it in the steady state. They and
// each custom metric add tests of the same kind, among which a benchmark's alpha/m is divided.
//
// The gate runs Go test binaries with equal settings and reads only their output and resource usage,
// so it works on any module.
package gate
