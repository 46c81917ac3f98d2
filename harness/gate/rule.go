package gate

import (
	"fmt"
	"math"
	"slices"
)

// A Rule says what follows from the x of a benchmark's blocks.
type Rule struct {
	// Threshold is the slowdown from which a benchmark may FAIL, as a share: 0.05.
	// One of twice that passes at most one time in twenty.
	Threshold float64 `json:"threshold"`
	// Alpha bounds the chance of any false FAIL in a run: 0.01.
	Alpha float64 `json:"alpha"`
	// Benchmarks is how many share Alpha.
	Benchmarks int `json:"benchmarks"`
	// Blocks is how many undisturbed blocks a benchmark gets at most, in each
	// phase, up to MostBlocks.
	Blocks int `json:"blocks"`
}

// The defaults of [Rule], and limits.
const (
	DefaultThreshold = 0.05
	DefaultAlpha     = 0.01
	DefaultBlocks    = 200
	MostBlocks       = 1000
)

// sufficient is the evidence that a PASS takes, and a confirmation: it is reached
// by chance one time in twenty.
const sufficient = 20

// Check returns what is wrong with the rule.
func (r Rule) Check() error {
	switch {
	case !(r.Threshold > 0 && r.Threshold <= 1):
		return fmt.Errorf("a threshold of %v %%: want more than 0 and at most 100", 100*r.Threshold)
	case !(r.Alpha > 0 && r.Alpha <= 0.5):
		return fmt.Errorf("an alpha of %v: want more than 0 and at most 0.5", r.Alpha)
	case r.Benchmarks < 1:
		return fmt.Errorf("there is nothing to judge")
	case r.Blocks < 1 || r.Blocks > MostBlocks:
		return fmt.Errorf("%d blocks: want 1 to %d", r.Blocks, MostBlocks)
	}
	// With fewer, nothing could be decided, however clear it is.
	if least := max(r.FailAt(), sufficient); Evidence(r.Blocks, r.Blocks) < least {
		need := r.Blocks
		for need < MostBlocks && Evidence(need, need) < least {
			need++
		}
		return fmt.Errorf("with %d blocks none of %d benchmarks could FAIL, however slow: want at least %d", r.Blocks, r.Benchmarks, need)
	}
	return nil
}

// FailAt is the evidence that a FAIL takes: Benchmarks over Alpha (Bonferroni).
func (r Rule) FailAt() float64 { return float64(r.Benchmarks) / r.Alpha }

// A Tally is what a number of blocks say.
type Tally struct {
	N        int     `json:"n"`        // blocks that count
	Slower   int     `json:"slower"`   // of them, those with x > 0
	Tolerant int     `json:"tolerant"` // those with x < ln(1 + 2·threshold)
	Slowdown float64 `json:"slowdown"` // estimate, as a share: 0.1 is ten percent slower; 0 if N is 0
	ForFail  float64 `json:"for_fail"` // evidence that B is slower
	ForPass  float64 `json:"for_pass"` // evidence that B is not slower by twice the threshold
}

// Tally counts. A tie counts against either conclusion.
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

// A Verdict is what becomes of a benchmark, and of a run.
type Verdict string

const (
	Undecided    Verdict = ""
	Pass         Verdict = "PASS"
	Fail         Verdict = "FAIL"
	Inconclusive Verdict = "INCONCLUSIVE" // neither, and no more blocks
	Error        Verdict = "ERROR"        // it could not be compared; the reason names the cause
)

// Judge says what t means in the first phase of a run. A FAIL takes evidence and
// size: what is surely slower, but by less than the threshold, may still pass.
func (r Rule) Judge(t Tally) Verdict { return r.judge(t, r.FailAt()) }

// Confirm says what t means in the second phase, of blocks of its own, that a FAIL
// must survive. It cannot turn anything into a FAIL, so it takes no correction.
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
	s := slices.Sorted(slices.Values(xs))
	return (s[(len(s)-1)/2] + s[len(s)/2]) / 2
}
