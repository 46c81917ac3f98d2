package verdict

import (
	"maps"
	"slices"
	"strings"
	"time"

	"xidlab/harness/internal/oltp"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// TypicalWork is the point of the curve that the headline quotes. A short transaction of Badger takes so long.
const TypicalWork = 20 * time.Microsecond

// decideValues gives each value of a parameter its own verdict, because a mean over the values describes no engine.
func (d *decider) decideValues() {
	all, keys, facts := d.Run.Work, []string{oltp.WorkKey}, d.Run.Facts
	contest := Only(Only(d.Lines, (*Line).Eligible), (*Line).inStore)
	if d.Swept = facts.Swept != "" && d.OwnMix && !d.Run.Partial && len(contest) > 1; d.Swept {
		all, keys = d.Run.Rows, strings.Split(facts.Swept, ",")
		for _, l := range d.Lines {
			delete(l.Columns, Store)
		}
	}
	facts.Swept, facts.Excluded = "", Names(Only(d.Lines, func(l *Line) bool { return l.Failed }))
	labels, rows := byValue(all, keys)
	for _, label := range labels {
		part := *d.Run
		part.Stages = measured.Stages{Checks: part.Checks, Endurance: part.Endurance,
			Busy: part.Busy, Unpinned: part.Unpinned && d.Swept, Facts: facts}
		if part.Rows, part.Store = nil, rows[label]; d.Swept {
			part.Rows, part.Store = rows[label], nil
		}
		if v := decide(&part, label); v != nil {
			d.Values, d.Choices = append(d.Values, v), append(d.Choices, v.Choices...)
		}
	}
}

// WorkCases returns the cases of the curve over work as a run of their own.
func WorkCases(r *measured.Run) *measured.Run {
	part := storeRun(r, r.Work)
	part.Facts.Swept = oltp.WorkKey
	return part
}

// At returns the speed-up of l at one of the values, or nil if that lacks l or the baseline.
func (v *Verdict) At(value *Verdict, l *Line) *Figure {
	if l = value.Line(l.Variant); l == nil || value.Baseline != v.Baseline {
		return nil
	}
	return l.Speedup
}

// byValue groups the rows of the store by their values of the keys, under labels such as "work=20us". If the values
// do not all have the same workloads, each workload is a group under its own name.
func byValue(all []measured.Row, keys []string) (labels []string, rows map[string][]measured.Row) {
	var workloads []string
	rows, named := map[string][]measured.Row{}, map[string][]measured.Row{}
	rests := map[string]map[string]bool{}
	for _, row := range all {
		rest, specs := completeCase(&row)
		if specs == nil || len(row.Slices) == 0 {
			continue
		}
		parts := slices.Clone(keys)
		for i, key := range keys {
			var value string
			rest, value = parameter.Cut(rest, key)
			parts[i] += "=" + value
		}
		label, name := strings.Join(parts, "/"), row.FullName()
		if rests[label] == nil {
			labels, rests[label] = append(labels, label), map[string]bool{}
		}
		if named[name] == nil {
			workloads = append(workloads, name)
		}
		rows[label], rests[label][rest], named[name] = append(rows[label], row), true, append(named[name], row)
	}
	if slices.ContainsFunc(labels, func(label string) bool { return !maps.Equal(rests[label], rests[labels[0]]) }) {
		return workloads, named
	}
	return labels, rows
}
