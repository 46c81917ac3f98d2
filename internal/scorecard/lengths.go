package scorecard

import (
	"slices"

	"xidlab/harness/result"
	"xidlab/internal/oltp"
	"xidlab/internal/rank"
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
	return storeRun(r, slices.Concat(r.Store, r.Lengths))
}

// Sweeps returns those of the store stage and of the workloads that r selected. It leaves out the
// variants that violated the contract.
func Sweeps(r *result.Run) []Sweep {
	var failed []string
	for _, v := range Violations(r) {
		failed = append(failed, v.Variant)
	}
	r = r.Without(failed)
	if selected := sweeps(r); len(selected) > 0 {
		return selected
	}
	return sweeps(StoreCases(r))
}

func sweeps(r *result.Run) (list []Sweep) {
	m := rank.New(r)
	if m == nil {
		return nil
	}
	for _, b := range measured(m.Cases(m.Ends()...)) {
		load, _ := oltp.Find(b.Row.FullName())
		if load == nil {
			continue
		}
		i := slices.IndexFunc(list, func(w Sweep) bool { return sameSweep(w.Row, b.Row) })
		if i < 0 {
			i, list = len(list), append(list, Sweep{Row: b.Row, Baseline: m.Baseline})
		}
		for _, cell := range b.Entries {
			percent, _ := cell.Row.Metric("write-conflicts-percent")
			list[i].Conflicts = max(list[i].Conflicts, percent)
		}
		if !slices.ContainsFunc(list[i].Points, func(p Point) bool { return p.Length == load.Length() }) { // ycsb-a and ycsb-a/ops=4
			list[i].Points = append(list[i].Points, points(b, r.Variants(), m.Baseline, load.Length())...)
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

func points(b rank.Case, variants []string, baseline string, length int) (list []Point) {
	for _, variant := range variants {
		over := func(other string) Speedup {
			return Speedup{b.Rates(variant).Over(b.Rates(other)), b.Entries[variant].Unreliable || b.Entries[other].Unreliable}
		}
		p := Point{Variant: variant, Length: length, OverBaseline: over(baseline), Rival: rank.BestRival(variant, variants, b.Rates)}
		if p.Rival != "" {
			p.OverRival = over(p.Rival)
		}
		if b.Entries[variant].Row != nil {
			list = append(list, p)
		}
	}
	return list
}
