// Package gate decides whether one build of a program is slower than another, on
// a machine that nobody can vouch for.
//
// A benchmark is measured in blocks of four fresh processes, in the order ABBA or
// BAAB by a fair coin, that each do the same work; A is the base, B what is
// judged. A block yields one number, x, half of the logarithm of (B·B)/(A·A) in
// times. Only its sign, and on which side of a limit it lies, count as evidence
// ([Evidence]); [Rule] says what follows from them. What disturbed a block is
// found out without a look at its times (see [Disturbed]), and drops it whole.
//
// The argument, in short: if nothing has changed, the four processes of a block
// are four runs of the same thing, however noisy, drifting or autocorrelated the
// machine is. Which of them are called A is decided by the coin alone, and the
// other outcome of the coin turns x into -x. So the signs are independent fair
// coins, whatever the noise, and the evidence is a martingale: by Ville's
// inequality the chance that it ever reaches m/alpha is alpha/m, and that any of m
// benchmarks does is alpha, at whatever moment the run is stopped. That is all
// that a FAIL rests on. How often a real slowdown is found depends on the noise,
// and is measured: see [SelfTest].
//
// The measuring is done by Go test binaries with equal settings, whose
// output and resource usage are all that is read: any module can be judged.
package gate
