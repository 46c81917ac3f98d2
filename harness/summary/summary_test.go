package summary

//ci:skip-package race

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/format"
)

var names = []string{"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered", "epoch-tsc", "procarray", "read-view", "csn-log", "mine"}

// synthetic returns a run on 1 and 2 threads with a variant for each speed. The
// machine's speed varies by a factor of three between groups of samples.
func synthetic(seed uint64, workloads, samples int, noise float64, speeds ...float64) *result.Run {
	rng := rand.New(rand.NewPCG(seed, 0))
	r := &result.Run{Env: result.Env{Allowed: "0-1"}}
	for w := range workloads {
		for threads := 1; threads <= 2; threads++ {
			machine := make([]float64, samples)
			for i := range machine {
				machine[i] = 1 + 2*rng.Float64()
			}
			for v, speed := range speeds {
				row := result.Row{Workload: fmt.Sprint("w", w), Variant: names[v], Threads: threads, Pinned: true, GC: "ballast"}
				for _, m := range machine {
					row.Slices = append(row.Slices, result.Slice{
						Ops: 1e6, Seconds: m / speed * math.Exp(noise*rng.NormFloat64()),
						WorkerOps: make([]int64, threads), Contamination: result.Contamination{CoRun: 1},
					})
				}
				r.Rows = append(r.Rows, row)
			}
		}
	}
	return r
}

func edited(r *result.Run, edit func(*result.Run)) *result.Run {
	edit(r)
	return r
}

func eachSample(rows []result.Row, edit func(*result.Slice)) {
	for _, row := range rows {
		for i := range row.Slices {
			edit(&row.Slices[i])
		}
	}
}

func text(r *result.Run) string {
	s := New(r)
	return s.Text(s.Recommendation())
}

func TestConclusions(t *testing.T) {
	exact := func(speeds ...float64) *result.Run { return synthetic(1, 4, 20, 0, speeds...) }
	for _, c := range []struct {
		run  *result.Run
		want string
	}{
		{exact(1, 2, 4), "Choose epoch: it is the fastest with 2 threads. Over 4 workloads (geometric mean), epoch has 2.00× the throughput of sharded, the best other design, and 4.00× that of rwmutex (4.00× with 1 thread)."},
		{exact(1, 2, 4), "geometric mean 1.00 2.00 ±"},
		{exact(1, 4, 4.1), "Choose sharded or epoch: they tie"},
		{exact(1, 0.5), "Choose rwmutex"},
		{exact(1, 1.03), "No winner: the variants tie"},
		{exact(1), "only rwmutex was measured"},
		{synthetic(1, 1, 20, 0.5, 1, 1), "No winner: this run is too imprecise"},
		{synthetic(1, 1, 20, 0.5, 1, 50, 50), "sharded and epoch lead, but"},
		{synthetic(1, 1, 3, 0, 1, 4), "No winner: ranking needs 8 samples and this run has 3"},
		{edited(synthetic(1, 2, 6, 0, 1, 2, 2), func(r *result.Run) {
			eachSample(r.Rows[5:6], func(s *result.Slice) { s.Seconds /= 100 }) // sharded must not count as a leader
		}), "Choose epoch:"},
		{edited(synthetic(1, 4, 3, 0, 1, 2, 2), func(r *result.Run) {
			eachSample(r.Rows[5:6], func(s *result.Slice) { s.Seconds /= 100 })
		}), "No winner: ranking needs"},
		{edited(synthetic(1, 1, 20, 0, 1, 4), func(r *result.Run) {
			r.Rows[3].Metrics = []result.Metric{{Name: "transaction-snapshots-unguarded", Value: 7}}
		}), "No recommendation: no workload ran in full"},
		{edited(exact(1, 4), func(r *result.Run) {
			r.Env.Allowed = "0"
			eachSample(r.Rows[2:3], func(s *result.Slice) { s.Contamination.Steal = time.Second })
		}), "?4.00"},
		{edited(exact(1, 4), func(r *result.Run) {
			r.Rows[0].Metrics = []result.Metric{{Name: "write-conflicts-percent", Value: 79}}
		}), "most transactions end in a write conflict on w0 with 1 thread."},
		{edited(exact(1, 4), func(r *result.Run) { r.Caveats = []string{"Little memory."} }), "Limits: Little memory."},
		{edited(exact(1, 4), func(r *result.Run) {
			r.Partial, r.Failures = true, []result.Failure{{Variant: "mine", Workload: "w0"}}
		}), "No recommendation: mine violated the contract on w0"},
		{synthetic(1, 13, 3, 0, 1, 4), "Choose sharded"},
		{synthetic(1, 13, 3, 0, 1, 4), "26 of 26 speed-ups have no interval"},
		{edited(exact(1, 4), func(r *result.Run) { r.Partial = true }), "No recommendation: the run was interrupted"},
		{edited(exact(1, 4), func(r *result.Run) { r.Command = []string{"run", "-pace", "1x"} }), "No recommendation: the trace's pace"},
		{edited(exact(1, 4), func(r *result.Run) { r.Command = []string{"run", "-pace=max"} }), "Choose sharded"},
		{edited(exact(1, 4), func(r *result.Run) { r.Env.Allowed = "0" }), "2 threads shared 1 CPU"},
		{edited(exact(1, 4), func(r *result.Run) { r.Rows[2].Slices = nil }), "leaves out 1 workload"},
		{edited(exact(1, 2, 4), func(r *result.Run) {
			r.Rows = slices.DeleteFunc(r.Rows, func(row result.Row) bool { return row.Variant == "rwmutex" })
		}), "epoch has 2.00× the throughput of sharded"},
		{edited(exact(1, 4), func(r *result.Run) {
			eachSample(r.Rows[:1], func(s *result.Slice) { s.Seconds /= 8 })
		}), "on w0 with 1 thread, rwmutex is 2.00× as fast as sharded"},
		{edited(exact(1, 4), func(r *result.Run) {
			eachSample(r.Rows[:1], func(s *result.Slice) { s.Contamination.Moved = true })
		}), "?4.00"},
		{edited(exact(1, 4), func(r *result.Run) {
			eachSample(r.Rows, func(s *result.Slice) { s.Contamination.CoRun = 0.5 })
		}), "threads often waited for a CPU"},
		{edited(exact(1, 4), func(r *result.Run) { r.Busy = true }), "the machine was busy"},
		{edited(exact(4, 1), func(r *result.Run) {
			for i := range r.Rows {
				r.Rows[i].GC = "off"
			}
			r.Rows = append(r.Rows, exact(1, 4).Rows...)
		}), "Choose sharded"},
		{edited(exact(1, 4), func(r *result.Run) { r.Rows[0].Workload = "a\x1b[2J" }), `a\x1b[2J`},
	} {
		got := text(c.run)
		if !strings.Contains(strings.Join(strings.Fields(got), " "), c.want) || len(New(c.run).Recommendation()) > 3 {
			t.Errorf("want %q and at most three sentences in\n%s", c.want, got)
		}
	}
	if New(new(result.Run)) != nil {
		t.Error("an empty run has a summary")
	}
}

func TestEqualVariants(t *testing.T) {
	const runs = 60
	for _, samples := range []int{5, 20} {
		ranked, intervals, covered := 0, 0, 0
		for seed := range uint64(runs) {
			s := New(synthetic(seed, 6, samples, 0.3, 1, 1, 1))
			if len(s.Winners()) > 0 || len(s.exception(nil)) > 0 {
				ranked++
			}
			for _, c := range s.compared() {
				intervals++
				if c.Speedup.Short() || c.Speedup.Lo <= 1 && c.Speedup.Hi >= 1 {
					covered++
				}
			}
		}
		if ranked > runs/20 || covered < intervals*95/100 {
			t.Errorf("%d samples: %d of %d runs claim a difference; %d of %d intervals cover", samples, ranked, runs, covered, intervals)
		}
	}
}

func TestTenVariantsFitOneScreen(t *testing.T) {
	for _, workloads := range []int{13, 40} {
		r := synthetic(1, workloads, 20, 0.15, 1, 0.5, 200, 200, 30, 200, 1, 2, 3, 4)
		for i := range r.Rows {
			r.Rows[i].Params = []result.Param{{Key: "as-long-as-real", Value: "4096"}}
		}
		got := text(r)
		if strings.Count(got, "\n") > MaxLines || strings.Contains(got, "more in the report") != (workloads > 13) {
			t.Errorf("%d workloads:\n%s", workloads, got)
		}
		for line := range strings.SplitSeq(got, "\n") {
			if format.Width(line) > 132 {
				t.Errorf("%d columns: %s", format.Width(line), line)
			}
		}
		t.Log(got)
	}
}

func TestPacedRunIsNotRanked(t *testing.T) {
	r := synthetic(1, 1, 20, 0, 1, 4)
	r.Command = []string{"run", "-pace=1x"}
	if winners := New(r).Winners(); winners != nil {
		t.Errorf("%v are marked fastest", winners)
	}
}

func TestSessionsOnlyLeaveTheMeanAsItIs(t *testing.T) {
	r := synthetic(1, 4, 30, 0.01, 1, 2, 9)
	r.Designs = result.Designs{{Variant: "epoch", SessionsOnly: true}}
	if got := New(r).Winners(); !slices.Equal(got, []string{"epoch"}) {
		t.Errorf("with every workload run, the winners are %v", got)
	}
	r.Rows = slices.DeleteFunc(r.Rows, func(row result.Row) bool { return row.Variant == "epoch" && row.Workload != "w0" })
	s := New(r)
	if got := s.Winners(); !slices.Equal(got, []string{"sharded"}) || s.Panels[1].Common != 4 {
		t.Errorf("the winners are %v, over %d workloads", got, s.Panels[1].Common)
	}
	for _, want := range []string{"Choose sharded", "The mean leaves out epoch.", "epoch cannot do Status", "on w0"} {
		if got := text(r); !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
}
