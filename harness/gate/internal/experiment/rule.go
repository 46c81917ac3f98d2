package experiment

import (
	"fmt"
	"math"
	"slices"
)

// A Rule decides a benchmark's verdict from the slowdown ([Block.X]) measured in each block of four
// samples.
//
// Its goal is to stop as soon as the blocks decide, and still to bound the false verdicts on any machine. A test with a
// fixed number of samples may look only once. The rule uses e-values instead, which it may test after every block; see
// [Evidence].
//
// For example, a run has 10 benchmarks, the default values and no long samples, so a FAIL needs an e-value of 10/0.01 =
// 1000. (The tests of long samples and of metrics raise that; see [Rule.perTest].)
//
//   - If a benchmark is 30 % slower, B is slower in every block. After n such blocks, the e-value is (2^(n+1) -
//     1)/(n+1). That is 630 after 12 blocks, and 1170 after 13. The median is above the threshold, so the verdict is
//     FAIL. New blocks in other link orders must then confirm it, with an e-value of 20.
//   - If it is unchanged, B is slower in about half of the blocks, so that e-value stays small. But every block is less
//     than 10 % slower. The second e-value therefore reaches 20 after 7 blocks, which is a PASS.
//   - If it is 7 % slower, both statements are true. A PASS needs fewer blocks, so it passes unless noise delays that.
//
// These invariants hold:
//
//   - I1: a fair coin chooses the order of each block. For equal builds, the sign of X is therefore a fair coin too,
//     whatever the noise. Both e-values use only signs, so one outlier counts as one block.
//   - I2: whether a block is dropped depends on neither its times nor its order. Otherwise the remaining signs could be
//     biased.
//   - I3: the tests of a run share Alpha, and a confirmation can only take a FAIL back.
//   - I4: a PASS needs evidence of its own. Without evidence for either verdict, the benchmark is Inconclusive.
type Rule struct {
	// Threshold is the smallest slowdown that can FAIL, as a fraction such as 0.05. A slowdown of
	// twice the threshold passes at most one time in twenty.
	Threshold float64 `json:"threshold"`
	// Alpha bounds the probability of any false FAIL in a run, such as 0.01.
	Alpha float64 `json:"alpha"`
	// Benchmarks is the number of benchmarks among which Alpha is divided.
	Benchmarks int `json:"benchmarks"`
	// Blocks is the maximum number of valid blocks per benchmark and phase. A block is valid if it was
	// not dropped because of external load. Blocks must not exceed MostBlocks.
	Blocks int `json:"blocks"`
}

// The default values of a [Rule]'s fields, and the upper limit for Rule.Blocks.
const (
	DefaultThreshold = 0.05
	DefaultAlpha     = 0.01
	DefaultBlocks    = 200
	MostBlocks       = 1000
)

// sufficient is the evidence that a PASS takes, and a confirmation: it is reached
// by chance one time in twenty.
const sufficient = 20

// Check returns an error if the rule is invalid.
func (r Rule) Check() error {
	switch {
	case !(r.Threshold > 0 && r.Threshold <= 1):
		return fmt.Errorf("a threshold of %v %%: want more than 0 and at most 100", 100*r.Threshold)
	case !(r.Alpha > 0 && r.Alpha <= 0.5):
		return fmt.Errorf("an alpha of %v: want more than 0 and at most 0.5", r.Alpha)
	case r.Benchmarks < 1:
		return fmt.Errorf("there are no benchmarks to compare")
	case r.Blocks < 1 || r.Blocks > MostBlocks:
		return fmt.Errorf("a limit of %d blocks of samples per benchmark: want 1 to %d", r.Blocks, MostBlocks)
	}
	// With fewer, nothing could be decided, however clear it is.
	if least := max(r.FailAt(), sufficient); Evidence(r.Blocks, r.Blocks) < least {
		need := r.Blocks
		for need < MostBlocks && Evidence(need, need) < least {
			need++
		}
		return fmt.Errorf("with only %d blocks of samples each, none of the %d benchmarks could FAIL, even with a large slowdown: want at least %d", r.Blocks, r.Benchmarks, need)
	}
	return nil
}

// FailAt returns the e-value that a FAIL requires: Benchmarks/Alpha (Bonferroni correction).
func (r Rule) FailAt() float64 { return float64(r.Benchmarks) / r.Alpha }

// A Tally summarizes a sequence of blocks.
type Tally struct {
	N        int     `json:"n"`        // number of valid blocks
	Slower   int     `json:"slower"`   // valid blocks in which B was slower: [Block.X] > 0
	Tolerant int     `json:"tolerant"` // valid blocks in which B was not slower by twice the threshold: [Block.X] < ln(1 + 2·threshold)
	Slowdown float64 `json:"slowdown"` // estimated slowdown of B, as a fraction: 0.1 is ten percent slower; 0 if N is 0
	ForFail  float64 `json:"for_fail"` // e-value for "B is slower"
	ForPass  float64 `json:"for_pass"` // e-value for "B is not slower by twice the threshold"
}

// Tally summarizes the blocks. A block that lies exactly on the limit of a test counts as evidence
// against that test's conclusion.
func (r Rule) Tally(xs []float64) Tally {
	t := Tally{N: len(xs)}
	limit := math.Log1p(2 * r.Threshold)
	for _, x := range xs {
		if x > 0 {
			t.Slower++
		}
		if x < limit {
			t.Tolerant++
		}
	}
	if t.N > 0 {
		t.Slowdown = math.Expm1(median(xs))
	}
	t.ForFail = Evidence(t.Slower, t.N)
	t.ForPass = Evidence(t.Tolerant, t.N)
	return t
}

// A Verdict is the outcome for a benchmark or a whole run.
type Verdict string

const (
	Undecided    Verdict = ""
	Pass         Verdict = "PASS"
	Fail         Verdict = "FAIL"
	Inconclusive Verdict = "INCONCLUSIVE" // neither Pass nor Fail, and no more blocks will be run
	Error        Verdict = "ERROR"        // the benchmark could not be compared; Report.Reason gives the cause
)

// Judge returns the verdict for t in the first phase of a run. A FAIL needs both a large e-value and a
// slowdown of at least the threshold, so a significant but smaller slowdown may still pass.
func (r Rule) Judge(t Tally) Verdict { return r.judge(t, r.FailAt()) }

// Confirm returns the verdict for t in the second phase, which retests a FAIL on new blocks. This
// phase cannot create a FAIL, so it needs no Bonferroni correction.
func (r Rule) Confirm(t Tally) Verdict { return r.judge(t, sufficient) }

func (r Rule) judge(t Tally, fail float64) Verdict {
	switch {
	case t.ForFail >= fail && t.Slowdown >= r.Threshold:
		return Fail
	case t.ForPass >= sufficient:
		return Pass
	case t.N >= r.Blocks:
		return Inconclusive
	}
	return Undecided
}

// median of at least one value.
func median(xs []float64) float64 {
	s := slices.Clone(xs)
	slices.Sort(s)
	return (s[(len(s)-1)/2] + s[len(s)/2]) / 2
}
