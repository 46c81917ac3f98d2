package plot

import (
	"math"
	"strings"
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// storeRows returns two workloads. In each, epoch has the speed-up 2 in two of three rounds, and else 1/4. So the
// median of the rounds' means lies below both medians.
func storeRows(factor float64) (rows []measured.Row) {
	for k, workload := range []string{"ycsb-a", "tpc-b"} {
		epoch := scorecardtest.Row("epoch", workload, 2, 9, 2*factor)
		for i := k; i < len(epoch.Slices); i += 3 {
			epoch.Slices[i].Seconds *= 8
		}
		rows = append(rows, scorecardtest.Row("rwmutex", workload, 2, 9, 1), epoch)
	}
	return rows
}

func TestStorePlotKeepsItsPanelsApart(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()[0], scorecardtest.Three()[2])
	for _, row := range r.Store {
		speed := map[string]float64{"rwmutex": 1, "epoch": float64(row.Threads)}[row.Variant]
		r.Final = append(r.Final, scorecardtest.Row(row.Variant, row.Workload, row.Threads, 9, speed, row.Params...))
	}
	for i, p := range newDrawing(r).store()[0].panels {
		if got, want := p.lines[0].points[0].y, []float64{2, 256}[i]; math.Abs(got-want) > 1e-9 {
			t.Errorf("panel %d has %v, want %v", i, got, want)
		}
	}
}

func TestStorePlotShowsTheFinal(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()[0], scorecardtest.Three()[2])
	r.Store = storeRows(1)
	for want, final := range map[float64][]measured.Row{2: nil, 3: storeRows(1.5), 2 + 1e-12: storeRows(5)[:2]} {
		r.Final = final // the last one lacks a case, so the scorecard ignores it
		c := newDrawing(r).store()[0]
		points := c.panels[0].lines[0].points
		for _, pt := range points {
			if math.Abs(pt.y-want) > 1e-9 || pt.lo > pt.y || pt.hi < pt.y || len(points) != 3 {
				t.Errorf("want two cases and their mean at %v, got %+v", want, points)
			}
		}
		if caption := strings.Join(c.caption, " "); strings.Contains(caption,
			"epoch are from the final") != (want == 3) {
			t.Errorf("the caption at %v is %q", want, caption)
		}
	}
}

func TestABaselineOutsideTheFinalOnlyDividesTheStorePlot(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()[0], scorecardtest.Three()[2])
	r.Store, r.Final = storeRows(1), storeRows(1.5)
	for _, workload := range []string{"ycsb-a", "tpc-b"} {
		r.Store = append(r.Store, scorecardtest.Row("slow", workload, 2, 9, 0.5))
	}
	r.Endurance = append(r.Endurance, measured.Endurance{Variant: "slow", Stalls: true}) // so it is no contender
	r.Facts = measured.RunFacts{Baseline: "slow"}
	for i, l := range newDrawing(r).store()[0].panels[0].lines {
		for _, pt := range l.points {
			if want := []float64{2, 6}[i]; math.Abs(pt.y-want) > 1e-9 || pt.lo > pt.y || pt.hi < pt.y {
				t.Errorf("%s has %+v, want %v", l.name, pt, want)
			}
		}
	}
}
