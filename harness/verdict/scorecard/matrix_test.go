package scorecard

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

var tenNames = []string{"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered", "epoch-tsc", "procarray", "read-view", "csn-log", "mine"}

// synthetic returns a run on 1 and 2 threads with a variant for each speed. The
// machine's speed varies by a factor of three between groups of samples.
func synthetic(seed uint64, workloads, samples int, noise float64, speeds ...float64) *measured.Run {
	rng := rand.New(rand.NewPCG(seed, 0))
	r := &measured.Run{Env: evidence.Env{Allowed: "0-1"}}
	for w := range workloads {
		for threads := 1; threads <= 2; threads++ {
			machine := make([]float64, samples)
			for i := range machine {
				machine[i] = 1 + 2*rng.Float64()
			}
			for v, speed := range speeds {
				row := measured.Row{Workload: fmt.Sprint("w", w), Variant: tenNames[v], Threads: threads, Pinned: true, GC: "ballast"}
				for _, m := range machine {
					row.Slices = append(row.Slices, measured.Slice{
						Ops: 1e6, Seconds: m / speed * math.Exp(noise*rng.NormFloat64()),
						WorkerOps: make([]int64, threads), Contamination: measured.Contamination{CoRun: 1},
					})
				}
				r.Rows = append(r.Rows, row)
			}
		}
	}
	return r
}

func edited(r *measured.Run, edit func(*measured.Run)) *measured.Run {
	edit(r)
	return r
}

func eachSample(rows []measured.Row, edit func(*measured.Slice)) {
	for _, row := range rows {
		for i := range row.Slices {
			edit(&row.Slices[i])
		}
	}
}

// winners returns the variants that are marked in the mean with the most threads, or else in the first case.
func winners(s *verdict.Matrix) (names []string) {
	p := s.Panels[len(s.Panels)-1]
	for v, cell := range append(p.Mean.Cells, p.Cases[0].Cells...)[:len(s.Variants)] {
		if cell.Fastest {
			names = append(names, s.Variants[v])
		}
	}
	return names
}

func matrixText(r *measured.Run) string { return Conclusion(nil, r, nil, false, 100) }

func exact(speeds ...float64) *measured.Run { return synthetic(1, 4, 20, 0, speeds...) }

func TestMarksOfTheMean(t *testing.T) {
	outlier := func(r *measured.Run) { eachSample(r.Rows[5:6], func(s *measured.Slice) { s.Seconds /= 100 }) }
	for i, c := range []struct {
		run  *measured.Run
		want string
	}{
		{exact(1, 2, 4), "epoch"}, {exact(1, 4, 4.1), "sharded epoch"}, {exact(1, 0.5), "rwmutex"}, {exact(1, 1.03), ""},
		{synthetic(1, 1, 20, 0.5, 1, 1), ""}, {synthetic(1, 1, 20, 0.5, 1, 50, 50), "sharded epoch"},
		{synthetic(1, 1, 5, 0, 1, 4), ""}, {synthetic(1, 13, 6, 0, 1, 4), "sharded"},
		{edited(synthetic(1, 2, 6, 0, 1, 2, 2), outlier), "epoch"}, {edited(synthetic(1, 4, 3, 0, 1, 2, 2), outlier), ""},
		{edited(exact(1, 4), func(r *measured.Run) { r.Partial = true }), ""},
		{edited(exact(1, 4), func(r *measured.Run) { r.Facts.Paced = true }), ""},
		{edited(synthetic(1, 1, 20, 0, 1, 4), func(r *measured.Run) {
			r.Rows[3].Metrics = []measured.Metric{{Name: "transaction-snapshots-unguarded", Value: 7}}
		}), ""},
		{edited(exact(4, 1), func(r *measured.Run) {
			for i := range r.Rows {
				r.Rows[i].GC = "off"
			}
			r.Rows = append(r.Rows, exact(1, 4).Rows...)
		}), "sharded"},
	} {
		if got := strings.Join(winners(verdict.NewMatrix(c.run)), " "); got != c.want {
			t.Errorf("case %d marks %q, want %q", i, got, c.want)
		}
	}
}

func TestMatrixText(t *testing.T) {
	for _, c := range []struct {
		run  *measured.Run
		want string
	}{
		{exact(1, 2, 4), "geometric mean 1.00 2.00 ±"},
		{edited(exact(1, 4), func(r *measured.Run) {
			r.Env.Allowed = "0"
			eachSample(r.Rows[2:3], func(s *measured.Slice) { s.Contamination.Steal = time.Second })
		}), "?4.00"},
		{edited(exact(1, 4), func(r *measured.Run) {
			r.Rows[0].Metrics = []measured.Metric{{Name: "write-conflicts-percent", Value: 79}}
		}), "most transactions end in a write conflict on w0 with 1 thread."},
		{edited(exact(1, 4), func(r *measured.Run) { r.Caveats = []string{"Little memory."} }), "Limits: Little memory."},
		{edited(exact(1, 4), func(r *measured.Run) { r.Env.Allowed = "0" }), "The threads shared CPUs"},
		{edited(exact(1, 4), func(r *measured.Run) { r.Rows[2].Slices = nil }), "the mean covers the 3 workloads"},
		{edited(exact(1, 2, 4), func(r *measured.Run) {
			r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return row.Variant == "rwmutex" })
		}), "Speed-up over sharded"},
		{edited(exact(1, 4), func(r *measured.Run) {
			eachSample(r.Rows[:1], func(s *measured.Slice) { s.Contamination.Moved = true })
		}), "?4.00"},
		{edited(exact(1, 4), func(r *measured.Run) { r.Rows[0].Workload = "a\x1b[2J" }), `a\x1b[2J`},
	} {
		if got := matrixText(c.run); !strings.Contains(strings.Join(strings.Fields(got), " "), c.want) {
			t.Errorf("want %q in\n%s", c.want, got)
		}
	}
	if verdict.NewMatrix(new(measured.Run)) != nil {
		t.Error("an empty run has a summary")
	}
}

func TestEqualVariants(t *testing.T) {
	const runs = 60
	for _, samples := range []int{5, 20} {
		ranked, intervals, covered := 0, 0, 0
		for seed := range uint64(runs) {
			s := verdict.NewMatrix(synthetic(seed, 6, samples, 0.3, 1, 1, 1))
			var cells []verdict.Cell
			for _, p := range s.Panels {
				for _, c := range append(p.Cases, p.Mean) {
					cells = append(cells, c.Cells[1:]...)
				}
			}
			if slices.ContainsFunc(cells, func(c verdict.Cell) bool { return c.Fastest }) || len(winners(s)) > 0 {
				ranked++
			}
			for _, c := range cells {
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

func TestTenVariantsFitAWideScreen(t *testing.T) {
	r := synthetic(1, 13, 20, 0.15, 1, 0.5, 200, 200, 30, 200, 1, 2, 3, 4)
	for i := range r.Rows {
		r.Rows[i].Params = []measured.Param{{Key: "as-long-as-real", Value: "4096"}}
	}
	for line := range strings.SplitSeq(matrixText(r), "\n") {
		if format.Width(line) > 132 {
			t.Errorf("%d columns: %s", format.Width(line), line)
		}
	}
}

func TestSessionsOnlyLeaveTheMeanAsItIs(t *testing.T) {
	r := synthetic(1, 4, 30, 0.01, 1, 2, 9)
	r.Designs = evidence.Designs{{Variant: "epoch", SessionsOnly: true, Facts: evidence.DesignFacts{Lacks: format.PlainCalls}}}
	if got := winners(verdict.NewMatrix(r)); !slices.Equal(got, []string{"epoch"}) {
		t.Errorf("with every workload run, the winners are %v", got)
	}
	r.Rows = slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return row.Variant == "epoch" && row.Workload != "w0" })
	s := verdict.NewMatrix(r)
	if got := winners(s); !slices.Equal(got, []string{"sharded"}) || s.Panels[1].Common != 4 {
		t.Errorf("the winners are %v, over %d workloads", got, s.Panels[1].Common)
	}
	if s.Panels[1].Mean.Cells[2].Rate.N > 0 {
		t.Error("epoch has a mean of one workload")
	}
}
