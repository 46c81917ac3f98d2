package plot

import (
	"math"
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// storeRows returns two workloads. In each, epoch has the speed-up 2 in two of three rounds, and else 1/4. So the
// median of the rounds' means lies below both medians.
func storeRows() (rows []measured.Row) {
	for k, workload := range []string{"ycsb-a", "tpc-b"} {
		epoch := scorecardtest.Row("epoch", workload, 2, 9, 2)
		for i := k; i < len(epoch.Slices); i += 3 {
			epoch.Slices[i].Seconds *= 8
		}
		rows = append(rows, scorecardtest.Row("rwmutex", workload, 2, 9, 1), epoch)
	}
	return rows
}

func TestStorePlotKeepsItsPanelsApart(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()[0], scorecardtest.Three()[2])
	for i, row := range r.Store {
		speed := map[string]float64{"rwmutex": 1, "epoch": float64(row.Threads)}[row.Variant]
		r.Store[i] = scorecardtest.Row(row.Variant, row.Workload, row.Threads, 9, speed, row.Params...)
	}
	for i, p := range newDrawing(r).store()[0].panels {
		if got, want := p.lines[0].points[0].y, []float64{2, 256}[i]; math.Abs(got-want) > 1e-9 {
			t.Errorf("panel %d has %v, want %v", i, got, want)
		}
	}
}

func TestStorePlotHasItsMeanAmongItsCases(t *testing.T) {
	r := scorecardtest.Run(scorecardtest.Three()[0], scorecardtest.Three()[2])
	r.Store = storeRows()
	points := newDrawing(r).store()[0].panels[0].lines[0].points
	for _, pt := range points {
		if math.Abs(pt.y-2) > 1e-9 || pt.lo > pt.y || pt.hi < pt.y || len(points) != 3 {
			t.Errorf("want two cases and their mean at 2, got %+v", points)
		}
	}
}
