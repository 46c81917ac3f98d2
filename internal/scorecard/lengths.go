package scorecard

import (
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/harness/summary"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
)

// A Sweep is one store workload, measured with several transaction lengths and otherwise equal conditions.
type Sweep struct {
	Row       *result.Row // any of its cases
	Baseline  string
	Points    []Point
	Conflicts float64 // the highest percentage of transactions that met a write conflict
}

// A Point has the speed-ups of one variant at one transaction length.
type Point struct {
	Variant      string
	Length       int // operations in a transaction
	OverBaseline Speedup
	OverRival    Speedup // over the fastest other design at this length
	Rival        string
}

// StoreCases returns every case of the store stage as a run of its own, with all transaction lengths.
func StoreCases(r *result.Run) *result.Run {
	store := r.StoreRun()
	store.Rows = slices.Concat(r.Store, r.Lengths)
	return store
}

// Sweeps returns those of the store stage and of the workloads that r selected. It leaves out the
// variants that violated the contract.
func Sweeps(r *result.Run) []Sweep {
	var failed []string
	for _, v := range Violations(r) {
		failed = append(failed, v.Variant)
	}
	r = r.Without(failed)
	if selected := sweeps(summary.New(r)); len(selected) > 0 {
		return selected
	}
	return sweeps(summary.New(StoreCases(r)))
}

func sweeps(s *summary.Summary) (list []Sweep) {
	if s == nil {
		return nil
	}
	for _, b := range benchmarks(s.Panels...) {
		load, _ := oltp.Find(b.row.FullName())
		if load == nil {
			continue
		}
		i := slices.IndexFunc(list, func(w Sweep) bool { return sameSweep(w.Row, b.row) })
		if i < 0 {
			i, list = len(list), append(list, Sweep{Row: b.row, Baseline: s.Baseline})
		}
		for _, cell := range b.cells {
			percent, _ := cell.Row.Metric("write-conflicts-percent")
			list[i].Conflicts = max(list[i].Conflicts, percent)
		}
		if !slices.ContainsFunc(list[i].Points, func(p Point) bool { return p.Length == load.Length() }) { // ycsb-a and ycsb-a/ops=4
			list[i].Points = append(list[i].Points, b.points(s, load.Length())...)
		}
	}
	return slices.DeleteFunc(list, func(w Sweep) bool {
		return !slices.ContainsFunc(w.Points, func(p Point) bool { return p.Length != w.Points[0].Length })
	})
}

// sameSweep reports whether two cases differ in nothing but the transaction length.
func sameSweep(a, b *result.Row) bool {
	rowsA, _ := a.Param("rows")
	rowsB, _ := b.Param("rows")
	return a.Workload == b.Workload && a.Threads == b.Threads && rowsA == rowsB
}

func (b benchmark) points(s *summary.Summary, length int) (points []Point) {
	for _, variant := range s.Variants {
		if b.cells[variant].Row == nil {
			continue
		}
		p := Point{Variant: variant, Length: length, OverBaseline: b.over(variant, s.Baseline)}
		for _, other := range s.Variants {
			r := b.over(variant, other)
			if r.N > 0 && format.Design(other) != format.Design(variant) && (p.Rival == "" || r.Median < p.OverRival.Median) {
				p.Rival, p.OverRival = other, r
			}
		}
		points = append(points, p)
	}
	return points
}

// over returns the speed-up of one variant over another in this case.
func (b benchmark) over(variant, other string) Speedup {
	x, y := b.cells[variant], b.cells[other]
	return Speedup{seriesOf(x.Row).over(seriesOf(y.Row), stats.DefaultConfidence), x.Unreliable || y.Unreliable}
}
