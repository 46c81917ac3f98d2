package scorecard

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testsize"
)

// ratios returns the throughput of a over that of b in each round. It takes the geometric mean of the cases of a
// workload, and then that of the workloads. It returns nil unless both variants have every case.
func ratios(rows []measured.Row, a, b string) (rounds []float64) {
	logs := map[string]map[string][]float64{} // by workload and case
	count := map[string]int{}
	for _, row := range rows {
		id := fmt.Sprint(row.FullName(), row.Threads)
		if logs[row.Workload] == nil {
			logs[row.Workload] = map[string][]float64{}
		}
		if logs[row.Workload][id] == nil {
			logs[row.Workload][id], rounds = make([]float64, len(row.Slices)), make([]float64, len(row.Slices))
		}
		for k, variant := range []string{a, b} {
			for i := 0; row.Variant == variant && i < len(row.Slices); i++ {
				logs[row.Workload][id][i] += float64(1-2*k) * math.Log(row.Slices[i].Rate())
				count[id]++
			}
		}
	}
	for _, cases := range logs {
		for id, values := range cases {
			if count[id] != 2*len(values) {
				return nil
			}
			for i, x := range values {
				rounds[i] += x / float64(len(cases)*len(logs))
			}
		}
	}
	for i := range rounds {
		rounds[i] = math.Exp(rounds[i])
	}
	return rounds
}

// direct computes a figure from the samples of its scope.
func direct(r *measured.Run, f *verdict.Figure) float64 {
	for _, stage := range [][]measured.Row{r.Rows, r.Store, r.Work} {
		rows := slices.DeleteFunc(slices.Clone(stage), func(row measured.Row) bool {
			return !slices.ContainsFunc(f.Cases, func(c *measured.Row) bool {
				return c.FullName() == row.FullName() && c.Threads == row.Threads
			})
		})
		if rounds := ratios(rows, f.Of, f.Over); len(rounds) == f.N {
			return stats.Summarize(rounds).Median
		}
	}
	return math.NaN()
}

type decided struct {
	run *measured.Run
	*verdict.Verdict
}

var randomRuns = sync.OnceValue(func() (list []decided) {
	for seed := range uint64(testsize.Pick(150, 3000)) {
		r := scorecardtest.Random(seed)
		list = append(list, decided{r, verdict.Decide(r)})
	}
	return list
})

// eachVerdict calls check for the verdict of each random run, and for those of its values.
func eachVerdict(t *testing.T, check func(t *testing.T, r *measured.Run, v *verdict.Verdict)) {
	t.Helper()
	for seed, d := range randomRuns() {
		r, v := d.run, d.Verdict
		for _, part := range append([]*verdict.Verdict{v}, v.Values...) {
			if check(t, r, part); t.Failed() {
				t.Fatalf("seed %d, at %q:\n%s", seed, part.Choice.At, Text(v, true, 100))
			}
		}
	}
}

var quotedRatio = regexp.MustCompile(`([0-9.]+)×`)

func TestQuotedRatiosComeFromTheSamples(t *testing.T) {
	seen := map[string]int{}
	eachVerdict(t, func(t *testing.T, r *measured.Run, v *verdict.Verdict) {
		var computed []string
		for _, part := range append([]*verdict.Verdict{v}, v.Values...) {
			for name, f := range map[string]*verdict.Figure{"gain": part.Gain, "work": part.WithWork,
				"fewer": part.Fewer,
				"own":   part.OverOwn, "xids": part.WithXids, "worst": part.Worst, "outside": part.Outside,
				"headroom": part.Headroom, "alone": part.Alone} {
				if f == nil {
					continue
				}
				if want := direct(r, f); !(math.Abs(f.Median/want-1) < 1e-9) {
					t.Errorf("%s: %s over %s is %v, but the samples give %v", name, f.Of, f.Over, f.Median, want)
				}
				computed = append(computed, format.Factor(f.Median))
				seen[name]++
			}
		}
		for _, f := range v.Steps { // TestStepsMultiplyToTheGain has their values
			computed = append(computed, format.Factor(f.Median))
		}
		for _, m := range quotedRatio.FindAllStringSubmatch(strings.Join(Recommendation(v), " "), -1) {
			if !slices.Contains(computed, m[1]) {
				t.Errorf("%s is no figure of the verdict", m[0])
			}
		}
	})
	if len(seen) != 9 {
		t.Errorf("the runs have only these figures: %v", seen)
	}
}

func TestNoCaseIsBelowTheWorst(t *testing.T) {
	eachVerdict(t, func(t *testing.T, r *measured.Run, v *verdict.Verdict) {
		for _, l := range v.Lines {
			if v.Worst == nil || l.Failed || l.Family == v.Leader.Family || v.Timestamps && !l.Timestamps {
				continue
			}
			for _, setting := range v.Choice.Basis {
				for _, c := range v.Columns[setting].Cases {
					f := verdict.Figure{Of: v.Leader.Variant, Over: l.Variant,
						Scope: verdict.Scope{Cases: []*measured.Row{c}}}
					f.N = len(c.Slices)
					if ratio := direct(r, &f); ratio < v.Worst.Median*(1-1e-9) {
						t.Errorf("%s has %v of %s on %s", f.Of, ratio, f.Over, c.Name())
					}
				}
			}
		}
	})
}

func TestOnlyEligibleVariantsAreChosen(t *testing.T) {
	eachVerdict(t, func(t *testing.T, r *measured.Run, v *verdict.Verdict) {
		out := slices.Clone(r.Facts.Excluded)
		for i, c := range r.Checks {
			if c.Violation != "" || r.Endurance[i].Grows {
				out = append(out, c.Variant)
			}
		}
		named := verdict.Names(verdict.Only(v.Lines, func(l *verdict.Line) bool { return l.Wins || l == v.OtherClass }))
		for _, ch := range append(v.Choices, v.Choice, v.Featured) {
			named = append(named, ch.Ranked...)
		}
		if i := slices.IndexFunc(named, func(variant string) bool { return slices.Contains(out, variant) }); i >= 0 {
			t.Errorf("%s is ruled out", named[i])
		}
	})
}

func TestNoBaselineChangesAChoice(t *testing.T) {
	eachVerdict(t, func(t *testing.T, r *measured.Run, v *verdict.Verdict) {
		if v.Choice.At != "" {
			return
		}
		for _, l := range v.Lines[len(v.Lines)/2:] { // the first ones are the default baseline
			other := *r
			if other.Facts.Baseline = l.Variant; !reflect.DeepEqual(verdict.Decide(&other).Choices, v.Choices) {
				t.Errorf("over %s the choices are %v, not %v", l.Variant, verdict.Decide(&other).Choices, v.Choices)
			}
		}
	})
}
