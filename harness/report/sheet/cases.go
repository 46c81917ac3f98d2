package sheet

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/rank"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// A record is one row of the table.
type record struct {
	stage, workload, variant string
	row                      *measured.Row // or nil
	params                   map[string]string
	threads                  int
	mode, unit               string
	value, ratio             stats.Summary // N is 0 if there is none
	baseline                 string
	p99                      float64 // or 0
	conflicts                string
	busy                     bool // external load has touched some of its samples
	notes                    []string
}

// single is a value without an interval.
func single(x float64) stats.Summary { return stats.Summarize([]float64{x}) }

func (c *record) noteIf(applies bool, note string) {
	if applies {
		c.notes = append(c.notes, note)
	}
}

// records returns those of all stages, in the order of a run. The memory of a long reader comes first.
func records(whole *measured.Run) []record {
	failed, facts := whole.Failed(), whole.Facts
	r := whole.Without(failed) // such a variant keeps only the rows that say what it did
	list := slices.Concat(memory(r), checks(r), endurance(whole), throughputs("workloads", r), responses("responses", r))
	for _, stage := range measured.StoreStages() {
		if stage.Responses {
			list = append(list, responses(stage.Name, stage.Of(r))...)
		} else {
			list = append(list, throughputs(stage.Name, stage.Of(r))...)
		}
	}
	list = slices.Concat(list, unmeasured(whole), standings(verdict.Decide(whole)))
	list = slices.DeleteFunc(list, func(c record) bool { return verdict.Hidden(whole, c.variant) })
	for i := range list {
		c := &list[i]
		row := cmp.Or(c.row, &measured.Row{Workload: parameter.Base(c.workload)})
		c.params, c.workload = parameters(c.workload, verdict.WorkloadSpecs(row), c.params), row.Workload
		delete(c.params, "workers") // the column threads has them
		for key, value := range parameters(c.variant, verdict.VariantSpecs(r, c.variant), nil) {
			if r.Designs.Of(c.variant).Source != "" { // a user's key may be that of another column
				key = "variant_" + key
			}
			c.params[key] = value
		}
		c.noteIf(slices.Contains(failed, c.variant), "the variant violated the contract")
		c.noteIf(whole.Partial && !r.Concluded, "partial run")
		c.noteIf(c.busy || r.Busy && (!facts.MarksLoad || c.stage == "endurance"), "the machine was busy")
		design := r.Designs.Of(c.variant)
		c.noteIf(design.Models != "", "model of "+design.Models)
	}
	return list
}

// parameters returns those of a name with their defaults, together with the others.
func parameters(name string, specs []parameter.Spec, others map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, others)
	name = parameter.Complete(name, specs)
	for _, key := range parameter.Keys(name) {
		_, value := parameter.Cut(name, key)
		if slices.ContainsFunc(specs, func(s parameter.Spec) bool {
			return s.Key == key &&
				s.Kind == parameter.Duration
		}) {
			ns, _ := parameter.Number(value)
			key, value = key+"_us", number(ns/1000)
		}
		all[key] = value
	}
	return all
}

// memory returns what each long reader costs.
func memory(r *measured.Run) (list []record) {
	metrics := []struct{ name, unit string }{
		{verdict.HeapGrowth, "MiB of heap growth"}, {oltp.RetainedVersions, "old versions"},
	}
	for _, row := range r.Measured() {
		for _, m := range metrics {
			if x, ok := row.Metric(m.name); ok {
				c := recordOf("memory", row)
				c.unit, c.value = m.unit, single(x)
				c.noteIf(slices.ContainsFunc(row.Slices, func(s measured.Slice) bool { return s.Capped }), "capped")
				list = append(list, c)
			}
		}
	}
	return list
}

func checks(r *measured.Run) (list []record) {
	for _, check := range r.Checks {
		c := record{stage: "check", variant: check.Variant, unit: "operations", value: single(float64(check.Operations))}
		c.noteIf(check.Vacuous, "vacuous")
		c.noteIf(check.Violation != "", check.Violation)
		list = append(list, c)
	}
	return list
}

// endurance gives no interval and no ratio, because each variant has one run, at a time of its own.
func endurance(r *measured.Run) (list []record) {
	for _, e := range r.Endurance {
		c := record{stage: "endurance", variant: e.Variant, threads: e.Goroutines, unit: "transactions/s"}
		var rates []float64
		for _, interval := range e.Intervals {
			rates = append(rates, interval.Rate)
		}
		if len(rates) > 0 && !slices.Contains(r.Failed(), e.Variant) {
			c.value = single(stats.Summarize(rates).Median)
		}
		c.noteIf(e.Grows, string(verdict.Grows))
		c.noteIf(e.Stalls, string(verdict.Stalls))
		c.noteIf(e.Short, "too short for a verdict")
		c.noteIf(e.Violation != "", e.Violation)
		list = append(list, c)
	}
	return list
}

func recordOf(stage string, row *measured.Row) record {
	return record{stage: stage, workload: row.FullName(), variant: row.Variant, threads: row.Threads, mode: row.Mode(),
		row: row}
}

func touched(samples []measured.Slice) bool {
	return slices.ContainsFunc(samples, func(s measured.Slice) bool { return s.Busy })
}

// standings returns the short table of a verdict, or that of each value of a sweep. v may be nil.
func standings(v *verdict.Verdict) (list []record) {
	if v == nil {
		return nil
	}
	if v.Swept {
		for _, part := range v.Values {
			list = append(list, standings(part)...)
		}
		return list
	}
	scope := strings.TrimSuffix(scorecard.Caption(v), ".")
	if v.Gain != nil {
		scope += "; " + scorecard.Conditions(v.Gain)
	}
	for _, l := range v.Standings {
		c := record{stage: "verdict", variant: l.Variant}
		c.noteIf(l.Wins && v.Choice.Outcome != verdict.AllTie && v.Choice.Outcome != verdict.FewSamples, "the choice")
		c.noteIf(l.Wins && v.Choice.Outcome == verdict.FewSamples, "leads")
		c.noteIf(v.Choice.At != "", "at "+v.Choice.At)
		c.noteIf(!l.Eligible(), string(l.Health()))
		if f := l.Speedup; f != nil {
			c.baseline, c.ratio = f.Over, f.Summary
			c.noteIf(f.Unreliable, "unreliable")
			c.notes = append(c.notes, scope)
		}
		if l.Speedup != nil || l.Wins { // the choice may share no workload with the baseline
			list = append(list, c)
		}
	}
	return list
}

// throughputs compares each case with the baseline in the same mode.
func throughputs(stage string, r *measured.Run) (list []record) {
	index, matrices := r.Index(), map[string]*rank.Matrix{}
	for _, rows := range format.Groups(r.Rows, func(row measured.Row) string { return row.Mode() }) {
		part := *r
		part.Rows = rows
		matrices[rows[0].Mode()] = rank.New(&part)
	}
	for _, row := range r.Rows {
		if len(row.Slices) == 0 {
			continue // it is among the failures
		}
		c := recordOf(stage, &row)
		c.unit, c.value, c.busy = cmp.Or(row.Unit, "op")+"s/s", row.Rate(), touched(row.Slices)
		if percent, ok := row.Metric("write-conflicts-percent"); ok {
			c.conflicts = number(percent)
		}
		if row.Variant == measured.Reference {
			c.stage = measured.Reference
			c.noteIf(index.Figures(&row).Doubtful(), "unreliable")
		} else {
			c.relate(matrices[c.mode])
			c.noteIf(rank.Unequal(r, &row), "the variants do unequal work")
		}
		list = append(list, c)
	}
	return list
}

func (c *record) relate(m *rank.Matrix) {
	b, found := m.Find(c.workload, c.threads)
	if !found {
		return
	}
	if c.ratio = b.Rates(c.variant).Over(b.Rates(m.Baseline)); c.ratio.N > 0 {
		c.baseline = m.Baseline
	}
	c.noteIf(b.Entries[c.variant].Unreliable, "unreliable")
	for _, s := range b.Simplified {
		c.noteIf(s.Variant == c.variant, "left out the work that needs "+s.Lacks)
	}
}

func responses(stage string, r *measured.Run) (list []record) {
	for _, row := range r.Rows {
		for _, response := range row.Responses {
			c := recordOf(stage, &row)
			c.unit, c.params = "ns", map[string]string{"rate": "closed loop"}
			if response.Rate > 0 {
				c.params["rate"] = number(response.Rate)
			}
			if ns, ok := response.Latency.At(0.5); ok {
				c.value = single(ns)
			}
			c.busy = touched(response.Slices)
			c.p99, _ = response.Latency.At(0.99)
			c.noteIf(response.Saturated(), "did not keep up")
			c.noteIf(r.Disturbed(&row, response.Slices...), "unreliable")
			list = append(list, c)
		}
	}
	return list
}

func unmeasured(r *measured.Run) (list []record) {
	for _, f := range r.Failures {
		list = append(list, record{
			stage: "failed", workload: f.Workload, variant: f.Variant, threads: f.Threads, notes: []string{f.Error},
		})
	}
	for _, variant := range r.Failed() {
		if !slices.ContainsFunc(list, func(c record) bool { return c.variant == variant }) {
			list = append(list, record{stage: "failed", variant: variant})
		}
	}
	for _, s := range r.Skipped {
		list = append(list, record{
			stage: "skipped", workload: s.Workload, variant: s.Variant, notes: []string{"needs " + s.Lacks},
		})
	}
	return list
}
