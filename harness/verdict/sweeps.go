package verdict

import (
	"cmp"
	"slices"
	"strconv"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/rank"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// A Sweep is one workload, measured with several values of one parameter and otherwise equal conditions. The
// parameter belongs to the workload or to some variants.
type Sweep struct {
	Key        string
	About      string // what the parameter means, or ""
	Percent    bool
	OfVariant  bool
	Row        *measured.Row // any of its cases
	Baseline   string
	Points     []Point
	Conflicts  float64 // the highest percentage of transactions that met a write conflict
	Conditions string  // the name that its cases have in common, with the defaults
}

// A Point has the figures of one variant at one value.
type Point struct {
	Variant      string
	Line         string // the variant's name without the parameter
	Value        string // "" if the parameter belongs to other variants
	Rate         stats.Summary
	Unreliable   bool
	OverBaseline *Figure
	OverRival    *Figure // the rival is the same for all points of a parameter; see setRival
	Rival        string

	of rank.Case
}

// storeRun returns some cases on the store as a run of their own.
func storeRun(r *measured.Run, rows []measured.Row) *measured.Run {
	store := r.StoreRun()
	store.Rows = rows
	return store
}

// StoreCases returns every case of the store stage as a run of its own, with all transaction lengths.
func StoreCases(r *measured.Run) *measured.Run {
	return storeRun(r, slices.Concat(r.StoreRun().Rows, r.Lengths))
}

// StoreCurve returns the store's scaling curves as a run of their own. It has no rows if r has no curve.
// A curve that lacks its highest point gets that from the store stage.
func StoreCurve(r *measured.Run) *measured.Run {
	rows := slices.Clone(r.Curve)
	for _, row := range r.Store {
		continues := func(c measured.Row) bool { return c.Variant == row.Variant && c.FullName() == row.FullName() }
		has := func(c measured.Row) bool { return c.Threads == row.Threads }
		if row.Threads <= r.Procs() && slices.ContainsFunc(r.Curve, continues) && !slices.ContainsFunc(r.Curve, has) {
			rows = append(rows, row)
		}
	}
	return storeRun(r, rows)
}

// Sweeps returns the sweeps in the headline mode of r. For each parameter they come from one stage: from the
// store stage if it belongs to a variant, and otherwise from the workloads that r selected. If that stage has none, they
// come from the other. Sweeps leaves out the variants that violated the contract. v is the verdict of r, or nil.
func Sweeps(r *measured.Run, v *Verdict) []Sweep {
	r = r.Without(r.Failed())
	var list []Sweep
	for _, more := range [][]Sweep{
		sweeps(r, false), sweeps(StoreCases(r), false), sweeps(WorkCases(r), false),
		sweeps(r.StoreRun(), true), sweeps(r, true), sweeps(PaddingCases(r), true),
	} {
		list = append(list, slices.DeleteFunc(more, func(w Sweep) bool {
			return slices.ContainsFunc(list, func(have Sweep) bool { return have.Key == w.Key })
		})...)
	}
	choice, byKey := "", map[string][]*Point{}
	if v != nil && v.Leader != nil {
		choice = v.Leader.Variant
	}
	for _, w := range list {
		for i := range w.Points {
			byKey[w.Key] = append(byKey[w.Key], &w.Points[i])
		}
	}
	for _, points := range byKey {
		setRival(r, choice, points)
	}
	for i := range list {
		list[i].Points = slices.DeleteFunc(list[i].Points, func(p Point) bool { return Hidden(r, p.Variant) })
	}
	return slices.DeleteFunc(list, Sweep.hasOneValue)
}

// setRival divides all points by one variant, so that their lines can be compared. It is the fastest in the mean of
// their cases whose design is not that of the choice. Without a choice, the fastest variant stands for that.
func setRival(r *measured.Run, choice string, points []*Point) {
	var cases []rank.Case
	for _, p := range format.Firsts(points, func(p *Point) *measured.Row { return p.of.Row }) {
		cases = append(cases, p.of)
	}
	mean := func(variant string) rank.Series { return rank.Overall(cases, variant).Rates }
	if mean(choice) == nil {
		for _, p := range points {
			if mean(choice) == nil || p.of.Row == cases[0].Row && mean(p.Variant).Over(mean(choice)).Median > 1 {
				choice = p.Variant
			}
		}
	}
	rival := cmp.Or(rank.BestRival(r, choice, mean), rank.BestRival(r, choice, cases[0].Rates))
	for _, p := range points {
		p.Rival, p.OverRival = rival, inCase(r, p.of, p.Variant, rival)
	}
}

// Values returns the distinct values of the points.
func (w Sweep) Values() []string {
	values := format.Distinct(w.Points, func(p Point) string { return p.Value })
	return slices.DeleteFunc(values, func(value string) bool { return value == "" })
}

// sweeps returns those of the variants' parameters, or those of the workloads'.
func sweeps(r *measured.Run, ofVariant bool) (list []Sweep) {
	keys := namedKeys(r, ofVariant)
	if len(keys) == 0 {
		return nil
	}
	m := rank.New(r)
	cases := withSamples(m.Cases(m.Ends()...))
	type sweepKey struct{ key, conditions string }
	variants, places := r.Variants(), map[sweepKey]int{}
	for _, b := range cases {
		name, specs := completeCase(b.Row)
		all := points(r, variants, b, m.Baseline)
		for _, key := range keys {
			conditions, value := parameter.Cut(name, key)
			if ofVariant { // the workload may have a parameter with the same key
				conditions = name
			}
			i, seen := places[sweepKey{key, conditions}]
			if !seen {
				places[sweepKey{key, conditions}] = len(list)
				w := Sweep{Key: key, OfVariant: ofVariant, Row: b.Row, Baseline: m.Baseline, Conditions: conditions}
				i, list = len(list), append(list, w)
			}
			for _, p := range all {
				if p.Line, p.Value = p.Variant, cmp.Or(value, "default"); ofVariant {
					specs = VariantSpecs(r, p.Variant)
					p.Line, _ = parameter.Cut(p.Variant, key)
					_, p.Value = parameter.Cut(parameter.Complete(p.Variant, specs), key)
					sets := func(v string) bool { line, x := parameter.Cut(v, key); return line == p.Line && x != "" }
					if p.Value == "" && slices.ContainsFunc(variants, sets) { // a user's default is not known
						p.Line += " (default)"
					}
				}
				list[i].add(p, b.Entries[p.Variant].Row, specs)
			}
		}
	}
	for i := range list { // a second point in the same place, as that of ycsb-a/ops=4 after ycsb-a, is ignored
		list[i].Points = format.Firsts(list[i].Points, func(p Point) [2]string { return [2]string{p.Line, p.Value} })
	}
	return slices.DeleteFunc(list, Sweep.hasOneValue)
}

func (w Sweep) hasOneValue() bool { return len(w.Values()) < 2 }

func namedKeys(r *measured.Run, ofVariant bool) (keys []string) {
	for _, row := range r.Measured() {
		name := row.Variant
		if !ofVariant {
			name = row.FullName()
		}
		keys = append(keys, parameter.Keys(name)...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// VariantSpecs returns the parameters of a variant, with the defaults that they had in r.
func VariantSpecs(r *measured.Run, variant string) []parameter.Spec {
	specs := parameter.OfVariant(parameter.Base(variant), r.Procs())
	return parameter.Recorded(specs, r.Designs.Of(variant).Facts.Defaults)
}

// WorkloadSpecs does the same for the workload of a row.
func WorkloadSpecs(row *measured.Row) []parameter.Spec {
	load, _ := oltp.Find(row.Workload)
	if facts := row.Facts; load != nil && facts.Kind == measured.KindStore {
		return parameter.Recorded(load.Parameters(), facts.Defaults)
	}
	return nil
}

// completeCase names a case with all parameters of its workload and its workers. So ycsb-a belongs to the
// same sweep as ycsb-a/reads=80.
func completeCase(row *measured.Row) (name string, specs []parameter.Spec) {
	specs = WorkloadSpecs(row)
	name, _ = parameter.Cut(parameter.Complete(row.FullName(), specs), "workers")
	if specs == nil {
		return name + "/threads=" + strconv.Itoa(row.Threads), nil
	}
	return name + "/workers=" + strconv.Itoa(row.Threads), specs
}

func (w *Sweep) add(p Point, row *measured.Row, specs []parameter.Spec) {
	w.Points = append(w.Points, p)
	percent, _ := row.Metric("write-conflicts-percent")
	w.Conflicts = max(w.Conflicts, percent)
	if i := slices.IndexFunc(specs, func(s parameter.Spec) bool { return s.Key == w.Key }); i >= 0 {
		w.About, w.Percent = specs[i].About, specs[i].Percent
	}
}

func points(r *measured.Run, variants []string, b rank.Case, baseline string) (list []Point) {
	for _, variant := range variants {
		if b.Entries[variant].Row != nil {
			list = append(list, Point{Variant: variant, Rate: stats.Summarize(b.Rates(variant)), of: b,
				Unreliable: b.Entries[variant].Unreliable, OverBaseline: inCase(r, b, variant, baseline)})
		}
	}
	return list
}
