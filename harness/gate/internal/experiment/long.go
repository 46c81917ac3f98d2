package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"xidlab/internal/format"
)

// LongSamples are the samples that check a subject's verdict in the steady state.
//
// A short sample misses work that recurs rarely, such as a compaction or a cycle of the Go GC, and
// overstates work that happens once. A full test on long samples would take a minute for each
// benchmark, so long blocks first only vote. The short verdict stands early only if three
// blocks agree by much more than their spread. Otherwise they feed the sequential test of
// [Rule.Judge], whose verdict replaces the short one. The majority counts when the budget ends.
type LongSamples struct {
	Length     time.Duration `json:"length_ns"`            // intended duration of a sample; 0: none are taken
	Iterations int           `json:"iterations,omitempty"` // 0 before calibration
	Cost       time.Duration `json:"block_ns,omitempty"`   // expected duration of a block
	Needless   bool          `json:"needless,omitempty"`   // the short samples are about as long
	Obstacle   string        `json:"obstacle,omitempty"`   // why no more can be taken, or ""
	Blocks     []Block       `json:"blocks,omitempty"`
}

// clearLead is the least lead of a clear majority of blocks.
const clearLead = 3

// A LongStatus says what long samples showed about the verdict of the short ones.
type LongStatus string

// The values of a LongStatus.
const (
	LongAgreed    LongStatus = "agreed"
	LongUnchecked LongStatus = "unchecked" // there are none or too few; the short verdict is kept
	LongDecided   LongStatus = "decided"   // their verdict replaces the short one
	LongDisputed  LongStatus = "disputed"  // they contradict the short verdict, but are too few for their own
)

// A LongReport summarizes the long samples of a benchmark. Its figures describe the time.
type LongReport struct {
	Status LongStatus `json:"status,omitempty"` // empty if the short samples gave no verdict to check
	Why    string     `json:"why,omitempty"`    // why the status is LongUnchecked
	// TimeDiffers is set if they decide, dispute or correct the finding on the time, and not only on another metric.
	TimeDiffers bool `json:"time_differs,omitempty"`
	Tally
	Nanos   [2]float64 `json:"ns"`
	Dropped int        `json:"dropped"`
}

func (l *LongSamples) enabled() bool { return l.Length > 0 && !l.Needless }

// A vote is the state of the check of one short verdict.
type vote struct {
	blocks, lead int
	verdict      Verdict // of the long samples' own test
	contradicts  bool    // their estimate is incompatible with the short verdict
	tight        bool    // the blocks lie farther from the boundary than from each other
	figures      string  // of the long and the short samples, for a reason
}

// settle applies a vote to a short PASS or FAIL. With more set, further blocks can be run.
func (v vote) settle(short finding, more bool) finding {
	more = more && v.verdict == Undecided
	switch {
	case v.verdict == short.verdict:
		short.status = LongAgreed
	case v.verdict == Pass || v.verdict == Fail:
		return finding{verdict: v.verdict, status: LongDecided, reason: "long samples decide: " + v.figures}
	case v.lead >= clearLead && v.tight, v.lead > 0 && !more:
		short.status = LongAgreed
	case more:
		return finding{needs: needs{long: v.urgency(short.verdict), failUpheld: short.verdict == Fail && v.lead > 0}}
	case v.blocks > 0 && v.contradicts, v.lead <= -clearLead:
		return finding{verdict: Inconclusive, status: LongDisputed,
			reason: fmt.Sprintf("long samples disagree: %s; no verdict after %s, raise -budget", v.figures, format.Plural(v.blocks, "long block"))}
	default:
		short.status = LongUnchecked
	}
	return short
}

func (v vote) urgency(short Verdict) urgency {
	switch {
	case v.lead > 0:
		return weakAgreement
	case short == Fail && v.blocks < clearLead: // one noisy block must not have the last word
		return uncheckedFail
	case v.blocks > 0:
		return disagreement
	}
	return uncheckedPass
}

// vote checks a short verdict against the x of long blocks. A block agrees if it is nearer to the
// short estimate than to the opposite verdict: no change for a FAIL, twice the threshold for a PASS.
func (r Rule) vote(short Report, xs []float64) vote {
	t := r.Tally(xs)
	v := vote{blocks: t.N, verdict: r.Judge(t), contradicts: t.Slowdown < r.Threshold}
	midpoint := short.First.Slowdown / 2
	if short.Verdict == Pass {
		midpoint += r.Threshold
		v.contradicts = t.Slowdown >= 2*r.Threshold
	}
	limit := math.Log1p(min(max(midpoint, r.Threshold), 2*r.Threshold))
	if len(xs) > 0 {
		low, high := slices.Min(xs), slices.Max(xs)
		v.tight = max(low-limit, limit-high) > high-low
	}
	for _, x := range xs {
		if (x < limit) == (short.Verdict == Pass) {
			v.lead++
		} else {
			v.lead--
		}
	}
	return v
}

// countVote does the same for an allocation count. One sample of B that does not exceed all of A
// rules a FAIL out for good, so a single block can decide a PASS.
func countVote(short, long Exact, blocks int) vote {
	v := vote{blocks: blocks, contradicts: true, figures: longAndShort(long.String(), short.String())}
	switch {
	case blocks == 0:
	case !long.fails():
		v.verdict = Pass
	case short.fails() || blocks >= exactBlocks:
		v.verdict = Fail
	}
	return v
}

func longAndShort(long, short string) string { return long + " (short samples: " + short + ")" }

// conclude sets the status from the findings that have the benchmark's verdict.
func (l *LongReport) conclude(b *Subject, verdict Verdict, findings []finding) {
	rank := []LongStatus{"", LongAgreed, LongDecided, LongUnchecked, LongDisputed}
	if verdict == Fail { // one checked finding is enough
		rank = []LongStatus{"", LongUnchecked, LongDecided, LongAgreed}
	}
	for _, f := range findings {
		if f.verdict == verdict && slices.Index(rank, f.status) > slices.Index(rank, l.Status) {
			l.Status = f.status
		}
	}
	switch {
	case b.Long.Needless && verdict != Inconclusive:
		l.Status = LongAgreed
	case l.Status != LongUnchecked:
	case len(contended(b.Long.Blocks)) < l.N:
		l.Why = "threads took turns in the long ones"
	case l.N > 0:
		l.Why = "too few long ones"
	case l.Dropped > 0:
		l.Why = "external load affected the long ones"
	default:
		l.Why = cmp.Or(b.Long.Obstacle, noTimeForLong)
	}
}

const noTimeForLong = "no time for long ones"

// errObstacle ends a long block after [LongSamples.Obstacle] was set.
var errObstacle = errors.New("no more long samples can be taken")
