package scorecardtest

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// Random returns a concluded run without stored choices. It is a default run, a run of named workloads or a sweep. It
// may have violations, exclusions, growth, missing cases, outliers and designs of a user.
func Random(seed uint64) *measured.Run {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 116)), Run: Run(), speeds: map[string]float64{}}
	g.Facts = measured.RunFacts{Procs: 2, MarksLoad: g.chance(0.8)}
	g.noise = []float64{0.01, 0.05, 0.25}[g.IntN(3)]
	for _, d := range designs {
		if g.chance(0.6) || len(g.variants) == 0 && d.Variant == "epoch" {
			g.add(d)
		}
	}
	rounds := []int{4, 7, 9, 12, 12}[g.IntN(5)]
	switch g.IntN(4) {
	case 0:
		g.Scorecard, g.Facts.Named = false, true
		g.Rows = g.rows(g.variants, rounds, []int{1, 2}, "txn", "session-txn", "session-guarded")
	case 1:
		g.Scorecard, g.Facts.Named, g.Facts.Swept = false, true, "ops"
		g.Rows = g.rows(g.variants, rounds, []int{2, 16}, "ycsb-a/ops=1", "ycsb-a/ops=16")
	default:
		g.Rows = g.rows(g.variants, rounds, []int{1, 2}, "txn", "session-txn")
		g.speeds[measured.Reference] = 5.5
		g.Store = g.rows(append(slices.Clip(g.variants), measured.Reference), rounds, []int{2, 16}, "ycsb-a", "tpc-b")
		if g.chance(0.8) {
			g.Work = g.rows(g.variants, 9, []int{2}, "ycsb-a/work=0", "ycsb-a/work=20us")
		}
	}
	if g.chance(0.3) { // as a later check does
		g.Facts.Excluded = []string{g.variants[g.IntN(len(g.variants))]}
	}
	return g.Run
}

var designs = []evidence.Design{
	{Variant: "rwmutex"}, {Variant: "sharded"}, {Variant: "epoch"},
	EpochTSC,
	SessionsOnly("hekaton"),
	{Variant: "pipeline", SessionsOnly: true, Facts: evidence.DesignFacts{Family: "pipeline", Timestamps: true}},
	{Variant: "mine", Source: "1", Facts: evidence.DesignFacts{Family: "mine", Lacks: "core.Retainer"}},
	{Variant: "stamps", Source: "2", SessionsOnly: true,
		Facts: evidence.DesignFacts{Family: "stamps", Lacks: "core.Recoverer", Timestamps: true, Adapted: true}},
}

type generator struct {
	*rand.Rand
	*measured.Run
	variants []string
	speeds   map[string]float64
	noise    float64
}

func (g *generator) chance(p float64) bool { return g.Float64() < p }

func (g *generator) add(d evidence.Design) {
	if d.Variant == "stamps" && g.chance(0.5) { // such an engine changes the whole verdict
		return
	}
	g.Designs, g.variants = append(g.Designs, d), append(g.variants, d.Variant)
	g.speeds[d.Variant] = []float64{1, 2, 2.04, 2.2, 5}[g.IntN(5)]
	check := measured.Check{Variant: d.Variant, Operations: 1000}
	if g.chance(0.1) {
		check.Violation = "wrong"
	}
	g.Checks = append(g.Checks, check)
	g.Endurance = append(g.Endurance, measured.Endurance{Variant: d.Variant, Goroutines: 64, Planned: 5,
		Grows: g.chance(0.1)})
}

// rows returns the cases of some workloads. A variant skips those that it cannot run, and now and then another.
func (g *generator) rows(variants []string, rounds int, threads []int, workloads ...string) (rows []measured.Row) {
	for _, workload := range workloads {
		name, setting, _ := strings.Cut(workload, "/")
		var params []measured.Param
		if key, value, ok := strings.Cut(setting, "="); ok {
			params = []measured.Param{{Key: key, Value: value}}
		}
		for _, n := range threads {
			for _, variant := range variants {
				row := Row(variant, name, n, rounds, g.speeds[variant]*math.Exp(0.2*g.NormFloat64()), params...)
				for i := range row.Slices {
					if row.Slices[i].Seconds *= math.Exp(g.noise * g.NormFloat64()); g.chance(0.03) {
						row.Slices[i].Seconds *= 6
					}
				}
				unable := name == "txn" && g.Designs.SessionsOnly(variant) ||
					variant == "mine" && slices.Contains([]string{"ycsb-a", "tpc-b"}, name)
				if !unable && !g.chance(0.01) {
					rows = append(rows, row)
				}
			}
		}
	}
	return rows
}
