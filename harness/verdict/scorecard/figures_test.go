package scorecard

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// ownFigures prints every figure of v that is no speed-up over the baseline.
func ownFigures(v *verdict.Verdict) (text string) {
	for _, l := range v.Lines {
		if f := l.Speedup; f != nil {
			text += fmt.Sprintln(l.Variant, l.Rate, f.Transaction, l.Split)
		}
	}
	for _, f := range []*verdict.Figure{v.Worst, v.Outside, v.WithXids, v.Headroom} {
		if f != nil {
			text += fmt.Sprintln(f.Of, f.Over, f.Summary)
		}
	}
	return text
}

func TestABaselineChangesOnlyTheDivisor(t *testing.T) {
	compared := 0
	for seed, d := range randomRuns() {
		other := *d.run
		other.Facts.Baseline = d.Lines[(1+seed)%len(d.Lines)].Variant
		again := verdict.Decide(&other)
		for i, v := range append([]*verdict.Verdict{d.Verdict}, d.Values...) {
			w := append([]*verdict.Verdict{again}, again.Values...)[i]
			if !slices.Equal(v.Scope.Settings, w.Scope.Settings) {
				continue // this baseline lacks the workloads of the ranking, and a warning says so
			}
			if compared++; ownFigures(v) != ownFigures(w) {
				t.Fatalf("seed %d: over %s\n%s\nover %s\n%s", seed, v.Baseline, ownFigures(v), w.Baseline, ownFigures(w))
			}
			if !w.OnStage(w.Scope) || w.Choice.At != "" || !slices.Equal(w.Choice.Basis, w.Scope.Settings) {
				continue
			}
			tolerance := 1e-9
			if w.Leader.Variant == v.Baseline || w.Leader.Variant == w.Baseline {
				tolerance = 0.06 // with an even number of ratios, the median of their inverses is not quite the inverse
			}
			for _, l := range verdict.Only(w.Lines, func(l *verdict.Line) bool { return l.Speedup != nil }) {
				if ratio := l.Rate / w.Line(w.Baseline).Rate; math.Abs(ratio/l.Speedup.Median-1) > tolerance {
					t.Errorf("seed %d: %s has a speed-up of %v, and %v times the rate", seed, l.Variant, l.Speedup.Median, ratio)
				}
			}
		}
	}
	if compared < len(randomRuns()) {
		t.Errorf("only %d verdicts were compared", compared)
	}
}

func TestAFilterOnlyLeavesOutLines(t *testing.T) {
	for seed, d := range randomRuns() {
		shown := verdict.Names(d.Lines)[seed%2:]
		shown = slices.DeleteFunc(append([]string{}, shown...), func(v string) bool { return len(v)%3 == seed%3 })
		v := verdict.Decide(verdict.Showing(d.run, shown))
		if got, want := Recommendation(v), Recommendation(d.Verdict); !slices.Equal(got, want) ||
			ownFigures(v) != ownFigures(d.Verdict) {
			t.Fatalf("seed %d: with only %v:\n%s\nwant\n%s", seed, shown, got, want)
		}
		if got := verdict.Names(v.Standings); !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(shown))) {
			t.Fatalf("seed %d: the table has %v, want %v", seed, got, shown)
		}
	}
}

var (
	claimsTie       = regexp.MustCompile(`\bties?\b|[Nn]o winner[:.]`)
	lossWithoutRest = regexp.MustCompile(`\b0\.[0-9]+× [^(]`)
)

func TestTiesAndLossesHaveEvidence(t *testing.T) {
	ties, doubts := 0, 0
	eachVerdict(t, func(t *testing.T, r *measured.Run, v *verdict.Verdict) {
		if v.Swept || v.Choice.At != "" || v.Choice.Outcome == verdict.FewSamples || v.Leader == nil {
			return
		}
		if text := strings.Join(Recommendation(v), " "); lossWithoutRest.MatchString(text) {
			t.Error("a loss lacks its interval")
		}
		if f := v.Gain; f != nil && claimsTie.MatchString(Headline(v)) && max(f.Hi, 1/f.Lo) > 1.15 {
			t.Errorf("a tie with the interval %v to %v", f.Lo, f.Hi)
		}
		if said := precision(v); claimsTie.MatchString(said) {
			ties++
			for _, variant := range tied(v) {
				for _, other := range tied(v) {
					if a, b := v.Line(variant).Speedup, v.Line(other).Speedup; a != nil && b != nil && a.Median > 1.35*b.Median {
						t.Errorf("%s and %s are said to tie", variant, other)
					}
				}
			}
		} else if v.Repeat != nil {
			doubts++
			says(t, Headline(v)+said, "cannot tell|-duration ")
		}
	})
	if ties == 0 || doubts == 0 {
		t.Errorf("the runs have %d ties and %d doubts", ties, doubts)
	}
}

func TestATieWithoutTheBaselineNamesItsVariants(t *testing.T) {
	r := namedRun("a 2 rwmutex=2 sharded=1 epoch=1")
	r.Facts.Named, r.Endurance = false, []measured.Endurance{{Variant: "rwmutex", Grows: true}}
	says(t, answer(r), "No winner among sharded and epoch: sharded has 0.50×")
}

func TestANoisyTieIsNoTie(t *testing.T) {
	r := namedRun("a 2 epoch=1 epoch-tsc=0.2,1,5")
	r.Facts.Duration = 6
	says(t, answer(r), "Choose epoch, but this run cannot tell which is fastest: epoch-tsc has 1.00× (0.20–5.00)|! tie|"+
		"Telling epoch and epoch-tsc apart needs about -duration 54m -slices 12730.")
	says(t, answer(namedRun("a 2 rwmutex=1 sharded=0.1,1,10")), "No winner, as this run cannot tell|! tie")
	says(t, answer(namedRun("a 2 rwmutex=1 sharded=0.9,1,1.1")), "No winner: |rwmutex and sharded tie.|!cannot tell")
	says(t, answer(namedRun("a 2 hekaton=20 rwmutex=1 sharded=0.1,1,10")), "This run cannot tell the others apart.")
	r = ownMixRun("ycsb-a/hold=1s 2 rwmutex=1 sharded=0.2,1,5", "")
	for i := range r.Rows {
		r.Rows[i].Metrics = []measured.Metric{{Name: verdict.HeapGrowth, Value: 5}}
	}
	says(t, answer(r), "No winner: a reader that|This run cannot tell rwmutex and sharded apart|! tie")
	says(t, answer(namedRun("a 2 rwmutex=0.1 epoch=1 epoch-tsc=0.2,1.05,5")), "Choose epoch: |!cannot tell|! tie")
	says(t, answer(namedRun("a 2 hekaton=20 rwmutex=1 sharded=1")), "The others all tie.")
}

// A repetition with the advised number of samples must decide most runs, whatever the true ratio.
func TestTheAdvisedRunCanTell(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 134))
	measure := func(ratio float64, rounds int) *verdict.Verdict {
		r := namedRun("a 2 rwmutex=1 sharded=1")
		for i, speed := range []float64{1, ratio} {
			row := &r.Rows[i]
			row.Slices = slices.Repeat(row.Slices[:1], rounds)
			for k := range row.Slices {
				row.Slices[k].Seconds *= math.Exp(0.2*rng.NormFloat64()) / speed
			}
		}
		return verdict.Decide(r)
	}
	advised, decided := 0, 0
	for i := range 60 {
		ratio := 1 + float64(i)/200
		if v := measure(ratio, 9); v.Repeat != nil {
			if advised++; measure(ratio, v.Repeat.Rounds).Repeat == nil {
				decided++
			}
		}
	}
	if advised < 40 || decided < advised*3/4 {
		t.Errorf("%d of %d repetitions can tell", decided, advised)
	}
}

func TestALagWithGapsIsLeftOut(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 mine=2 hekaton=2")
	r.Designs = append(evidence.Designs{{Variant: "mine", Source: "1"}}, r.Designs...)
	for i, variant := range []string{"rwmutex", "mine", "hekaton"} {
		r.Endurance = append(r.Endurance,
			measured.Endurance{Variant: variant, Intervals: []measured.Interval{{LagTransactions: int64(771 + i)}}})
	}
	says(t, flatText(r), " 772 ")
	r.Endurance[len(r.Endurance)-2].LagHasGaps = true
	says(t, flatText(r), " 771 |! 772 | 773 ")
}
