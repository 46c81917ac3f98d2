package scorecard

//ci:skip-package race

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestText(t *testing.T) {
	const epoch = 2 // its index
	for name, c := range map[string]struct {
		edit      func(*measured.Run)
		want, not []string
	}{
		"a winner": {func(*measured.Run) {}, []string{
			"epoch 0 in 250k 4.00±0% 3.00±0% 1.50±0% 5 MiB 5.0M steady", "Choose epoch: ", "xbench explore",
			"it has 1.50× the throughput of rwmutex on 2 CPUs", "1.20× the throughput of sharded (tpc-b, 2 workers)",
		}, []string{"busy", "Not recommended"}},
		"growth": {func(r *measured.Run) { r.Endurance[epoch].Grows, r.Endurance[epoch].BytesPerTxn = true, 16.2 },
			[]string{"Choose sharded", "epoch grows by 16 bytes per transaction"}, nil},
		"a stall": {func(r *measured.Run) { r.Endurance[epoch].Stalls = true }, []string{"Choose sharded", "epoch stalls its horizon"}, nil},
		"a failed check": {func(r *measured.Run) { r.Checks[epoch].Violation = "wrong" },
			[]string{"Choose sharded", "epoch VIOLATION - - - - - -", "on 2 of 3 variants"}, nil},
		"a failed workload": {func(r *measured.Run) { r.Partial, r.Failures = true, []evidence.Failure{{Variant: "epoch"}} },
			[]string{"Choose sharded", "epoch violates"}, nil},
		"a failed baseline": {func(r *measured.Run) { r.Endurance[0].Violation = "panic" }, []string{"over sharded", "epoch 0 in 250k 2.00±0%"}, nil},
		"a vacuous check":   {func(r *measured.Run) { r.Checks[epoch].Vacuous = true }, []string{"epoch vacuous", "check of epoch was vacuous"}, nil},
		"a short run":       {func(r *measured.Run) { r.Endurance[epoch].Short = true }, []string{"5.0M undecided", "longer -endure"}, nil},
		"an interruption":   {func(r *measured.Run) { r.Partial, r.Concluded, r.Rows = true, false, nil }, []string{"-resume"}, []string{"Choose"}},
		"no stages": {func(r *measured.Run) { r.Stages = measured.Stages{Scorecard: true} },
			[]string{"did not check", "did not look for growth", "alone and on the trace"}, []string{"steady", "No violation"}},
		"external load": {func(r *measured.Run) { r.Busy = true }, []string{"the machine was busy"}, nil},
		"parked threads": {func(r *measured.Run) {
			for i := range r.Rows[0].Slices {
				r.Rows[0].Slices[i].Contamination.CoRun = 0.4
			}
		}, []string{"?4.00"}, []string{"busy"}},
		"few rounds": {func(r *measured.Run) {
			for i := range r.Store {
				r.Store[i].Slices = r.Store[i].Slices[:2]
			}
		}, []string{"epoch leads", "1.50 5 MiB"}, []string{"Choose", "At worst"}},
		"a leader that is no epoch variant": {func(r *measured.Run) {
			*r = *scorecardtest.Run(append(scorecardtest.Three(), scorecardtest.Design{Name: "mine", Alone: 8, Trace: 3, Store: 3})...)
		}, []string{"Choose mine", "mine 3.00±0%"}, nil},
		"a tie": {func(r *measured.Run) {
			*r = *scorecardtest.Run(append(scorecardtest.Three(), scorecardtest.Design{Name: "epoch-tsc", Alone: 3.9, Trace: 3, Store: 1.5})...)
		}, []string{"Choose epoch: it has", "epoch stands for its variants."}, nil},
	} {
		r := scorecardtest.Run(scorecardtest.Three()...)
		c.edit(r)
		text := flatText(r)
		for _, s := range slices.Concat(c.want, c.not) {
			if want := slices.Contains(c.want, s); strings.Contains(strings.Join(strings.Fields(text), " "), s) != want {
				t.Errorf("%s: want %q: %v, in\n%s", name, s, want, text)
			}
		}
	}
}

func TestFamilyCountsOnce(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()...)
	for _, d := range scorecardtest.Three() {
		for active := range 4 {
			r.Rows = append(r.Rows, scorecardtest.Row(d.Name, "txn-snapshot", 2, 13, d.Alone*d.Alone, measured.Param{Key: "active", Value: strconv.Itoa(active)}))
		}
	}
	if got := verdict.Decide(r).Line("epoch").Columns[verdict.Alone].Median; math.Abs(got-8) > 1e-9 {
		t.Errorf("the mean of 4 and a family at 16 is %v, want 8", got)
	}
}

func TestNoWarningIsDropped(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Ten()...)
	r.Busy, r.Caveats = true, slices.Repeat([]string{"A caveat of some length \x1b[2J."}, 40)
	r.Designs = evidence.Designs{{Variant: "epoch", Fallback: "no TSC", Models: "a database"}}
	for i := 3; i < 10; i++ {
		r.Endurance[i].Grows = true
	}
	text := Text(verdict.Decide(r), false, 100)
	tooWide := func(l string) bool { return format.Width(l) > 100 }
	if slices.ContainsFunc(strings.Split(text, "\n"), tooWide) || strings.Contains(text, "\x1b") ||
		strings.Count(text, "Warning: A caveat") != 40 || strings.Count(flatText(r), "grows by") != 7 {
		t.Error(text)
	}
	says(t, text, "machine was busy|Warning: epoch uses the logical clock|epoch†|†epoch (a database) is a model")
}

// withSessions adds two variants with only sessions to nine others, and the workloads of sessions to all.
func withSessions(rivalSpeed float64) *measured.Run {
	designs := append(scorecardtest.Ten()[:9], scorecardtest.Design{Name: "osic", Store: 1}, scorecardtest.Design{Name: "hekaton", Store: rivalSpeed})
	r := scorecardtest.Run(designs...)
	r.Designs = append(r.Designs, scorecardtest.SessionsOnly("osic"), scorecardtest.SessionsOnly("hekaton"))
	r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return r.Designs.SessionsOnly(row.Variant) })
	for _, d := range designs {
		r.Rows = append(r.Rows, scorecardtest.Row(d.Name, "session-txn", 2, 13, d.Store))
	}
	return r
}

func TestSessionsOnly(t *testing.T) {
	const others = "osic and hekaton cannot do Status"
	for speed, want := range map[float64][]string{
		3: {"hekaton 0 in 250k - - 3.00±0% 3.00±0%", "epoch 0 in 250k 4.00±0% 3.00±0% 1.50±0%", others,
			"Choose hekaton: it has 3.00× the throughput of rwmutex on 2 CPUs",
			"If you need one of these, choose epoch."},
		1: {"Choose epoch: it has 1.50× the throughput of rwmutex on 2 CPUs", "1.20× the throughput of sharded", others},
	} {
		says(t, flatText(withSessions(speed)), strings.Join(want, "|"))
	}
}
