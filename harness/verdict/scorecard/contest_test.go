package scorecard

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testtext"
)

type speeds map[string]float64

// contest returns a run of several designs. sharded wins outside the store. Each round in the store has the given noise.
func contest(changed speeds, noise float64, seed uint64) *measured.Run {
	designs := []scorecardtest.Design{
		{Name: "rwmutex", Store: 1}, {Name: "sharded", Store: 1.1, Alone: 99}, {Name: "epoch", Store: 1.94},
		{Name: "epoch-tsc", Store: 1.9}, {Name: "osic", Store: 1.98}, {Name: "hekaton", Store: 2},
	}
	for i := range designs {
		d := &designs[i]
		if d.Alone, d.Trace = d.Alone+1, 1; changed[d.Name] > 0 {
			d.Store = changed[d.Name]
		}
	}
	r, rng := scorecardtest.Run(designs...), rand.New(rand.NewPCG(seed, 0))
	r.Designs = append(r.Designs, scorecardtest.SessionsOnly("osic"), scorecardtest.SessionsOnly("hekaton"))
	r.Store = nil
	for _, d := range designs {
		row := scorecardtest.Row(d.Name, "tpc-b", 2, 25, d.Store)
		for i := range row.Slices {
			row.Slices[i].Seconds *= math.Exp(noise * rng.NormFloat64())
		}
		r.Store = append(r.Store, row)
	}
	return r
}

func flatText(r *measured.Run, failed ...string) string {
	return strings.Join(strings.Fields(Text(verdict.Decide(verdict.Excluding(r, failed)), true, 100)), " ")
}

func TestStoreDecides(t *testing.T) {
	for _, c := range []struct {
		speeds          speeds
		opening, second string
	}{
		{nil, "Choose epoch: it has 1.94× the throughput of rwmutex on 2 CPUs when a transaction takes ",
			"epoch, osic and hekaton tie"},
		{speeds{"hekaton": 3.96}, "Choose hekaton: it has 3.96× the throughput of rwmutex ",
			"If you need one of these, choose epoch."},
		{speeds{"epoch-tsc": 3}, "Choose epoch-tsc: it has 3.00×", "epoch-tsc 3.00±0%"},
		{speeds{"epoch-tsc": 4, "epoch": 3}, "Choose epoch-tsc: ", "2.00× the throughput of hekaton"},
		{speeds{"epoch-tsc": 2}, "Choose epoch: ", "tpc-b, 2 workers"},
		{speeds{"sharded": 1.96}, "Choose sharded or epoch: sharded has 1.96×",
			"sharded, epoch, osic and hekaton tie."},
	} {
		if text := flatText(contest(c.speeds, 0, 0)); !strings.HasPrefix(text, c.opening) || !strings.Contains(text, c.second) {
			t.Errorf("want %+v, got\n%s", c, text)
		}
	}
}

// Releases up to 0.9.0 measured all variants briefly, and then the fastest ones again.
func TestFurtherSamplesOfSomeVariantsCount(t *testing.T) {
	old := func(first, final string) *measured.Run {
		r := defaultRun("mix 2 rwmutex=1 a=1 b=1 c=1 " + first)
		for i := range r.Store {
			r.Store[i].Slices = r.Store[i].Slices[:6]
		}
		r.Final = storeRows("mix 2 " + final)
		return r
	}
	r := old("sharded=2.9 epoch=3", "rwmutex=2 epoch=5")
	says(t, flatText(r), "Choose epoch: it has 2.50× |sharded 2.42(")
	if v := verdict.Decide(r); v.Gain.N != 30 || v.Line("sharded").Speedup.N != 6 || len(r.Store[0].Slices) != 6 {
		t.Errorf("the gain has %d samples, and the stored case %d", v.Gain.N, len(r.Store[0].Slices))
	}
	says(t, answer(old("sharded=2.9 epoch=2", "rwmutex=1 epoch=2")), "sharded leads|A ranking needs 7 samples, not 6")
}

// The noise is that of a shared virtual machine.
func TestNoisyContests(t *testing.T) {
	const runs, noise = 200, 0.06
	chosen, covered, overtaken := 0, 0, 0
	for seed := range uint64(runs) {
		r := contest(nil, noise, seed)
		v := verdict.Decide(r)
		rival := v.Line("sharded")
		ratio := format.Factor(v.Leader.Speedup.Median) + "× the throughput of rwmutex"
		tabled := v.Leader.Speedup.Median / rival.Speedup.Median
		paired := func(a, b string) stats.Summary { return stats.Summarize(ratios(r.Store, a, b)) }
		if !strings.Contains(Headline(v), ratio) ||
			math.Abs(tabled-paired(v.Leader.Variant, rival.Variant).Median) > 1e-9 {
			t.Fatalf("seed %d: the table differs from the ranking or the headline:\n%s", seed, flatText(r))
		}
		if slices.Equal(v.Choice.Chosen, []string{"epoch"}) {
			chosen++
		}
		r.Facts = measured.RunFacts{Baseline: "hekaton"}
		if f := verdict.Decide(r).Line("epoch").Speedup; f.Lo <= 0.97 && 0.97 <= f.Hi {
			covered++
		}
		if verdict.Decide(contest(speeds{"hekaton": 2.3}, noise, seed)).Leader.Variant == "hekaton" {
			overtaken++
		}
	}
	if min(chosen, covered, overtaken) < runs*93/100 {
		t.Errorf("of %d runs, %d choose epoch, %d cover the true ratio, and %d find a clear lead",
			runs, chosen, covered, overtaken)
	}
}

func TestImpreciseTieKeepsTheFastest(t *testing.T) {
	r := contest(speeds{"hekaton": 4}, 0, 0)
	for i := range 10 {
		r.Store[5].Slices[i].Seconds *= 2
	}
	text := flatText(r, "sharded", "epoch-tsc")
	if !strings.HasPrefix(text, "Choose hekaton, ") || !strings.Contains(text, "cannot tell") {
		t.Error(text)
	}
}

func TestImpreciseInEitherDirection(t *testing.T) {
	r := contest(nil, 0, 0)
	for i := range 10 {
		r.Store[2].Slices[i].Seconds /= 2 // epoch may lead by far
	}
	if text := flatText(r); !strings.Contains(text, "cannot tell") {
		t.Error(text)
	}
}

func TestUnequalRowLeavesItsColumn(t *testing.T) {
	r := withSessions(2)
	for _, variant := range r.Variants() {
		r.Rows = append(r.Rows, scorecardtest.Row(variant, "session-horizon", 2, 13, 1+speeds{"hekaton": 7}[variant]))
	}
	if got := verdict.Decide(r).Line("hekaton").Columns[verdict.Sessions].Median; math.Abs(got-2) > 1e-9 {
		t.Errorf("the column has %v, want 2", got)
	}
}

func TestBusyStoreAndClients(t *testing.T) {
	r := contest(nil, 0, 0)
	for _, row := range r.Store {
		for i := range row.Slices {
			row.Slices[i].Contamination.CoRun = 0.7
		}
	}
	p99 := measured.Latency{Quantiles: []measured.Quantile{{Q: 0.99, Nanoseconds: 42e3}}}
	for unserved, variant := range []string{"epoch", "hekaton"} {
		row := scorecardtest.Row(variant, "ycsb-a", 64, 1, 1)
		row.Responses = []measured.Response{{Rate: 1e5, Latency: p99, Unserved: int64(unserved)}}
		r.Clients = append(r.Clients, row)
	}
	testtext.Contains(t, flatText(r), " 1.94±0% 42 µs 5 MiB 5.0M steady", " 2.00±0% over ", "64 clients, 100k", "lower -rate")
	r.Busy = true
	if text := flatText(r); !strings.Contains(text, "?1.94") || strings.Count(text, "unreliable") != 1 {
		t.Errorf("on a busy machine: %s", text)
	}
}
