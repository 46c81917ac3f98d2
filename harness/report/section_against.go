package report

import (
	"slices"

	"xidlab/harness/internal/rank"
	"xidlab/harness/internal/summary"
	"xidlab/internal/format"
)

// rival is the design that the others are compared with directly.
const rival = "epoch"

// against compares every variant of the main run with the rival.
func (m *model) against() *section {
	s := &section{ID: "against", Title: "Where other designs beat " + rival}
	var run *summary.Summary
	var all []summary.Comparison
	if len(m.runs) > 0 {
		if run = summary.New(m.runs[0].Without(m.failed())); run != nil {
			all = run.Against(rival)
		}
	}
	if len(all) == 0 {
		s.note("Not measured: run `xbench run` with " + code(rival) + " and another variant.")
		return s
	}
	if list := wins(run, all, func(c summary.Comparison) bool { return c.Faster }); len(list.Items) > 0 {
		s.add(paragraph{"Significantly higher throughput than " + code(rival) + ":"}, list)
	} else {
		s.say("This run shows no variant to be significantly faster than " + code(rival) + " on any workload.")
	}
	ahead := func(c summary.Comparison) bool {
		return !c.Faster && c.Ratio.Lo > 1 && c.Ratio.Median > 1+rank.Margin
	}
	if list := wins(run, all, ahead); len(list.Items) > 0 {
		s.add(paragraph{"Ahead, but with too few samples to exclude chance among so many comparisons:"}, list)
	}
	behind := slices.DeleteFunc(slices.Clone(run.Variants), func(v string) bool {
		return v == rival || slices.ContainsFunc(all, func(c summary.Comparison) bool { return c.Variant == v && (c.Faster || ahead(c)) })
	})
	if len(behind) > 0 && len(behind) < len(run.Variants)-1 {
		s.say(richText("This run shows no lead in throughput for " + and(format.Codes(behind)) + "."))
	}
	s.add(ratioTable(run, all))
	return s
}

// wins lists the selected comparisons, one item for each variant and thread count.
func wins(run *summary.Summary, all []summary.Comparison, selected func(summary.Comparison) bool) (list list) {
	for _, v := range run.Variants {
		name, threads := code(v), 0
		if of := run.Run.Designs.Of(v).Models; of != "" {
			name += literal(" (model of " + of + ")")
		}
		for _, c := range all {
			if c.Variant != v || !selected(c) {
				continue
			}
			text := code(c.Workload) + richText(" "+format.Factor(c.Ratio.Median)+"×")
			if c.Unreliable {
				text += " (unreliable)"
			}
			if c.Threads == threads {
				list.Items[len(list.Items)-1] += ", " + text
				continue
			}
			threads = c.Threads
			list.Items = append(list.Items, name+richText(" with "+format.Plural(threads, "thread")+": ")+text)
		}
	}
	return list
}

// ratioTable has the comparisons with the fewest and the most threads.
func ratioTable(run *summary.Summary, all []summary.Comparison) *dataTable {
	t := &dataTable{
		Fold: "Ratios on every workload", Command: commandOf(run.Run),
		Caption: "Throughput divided by that of " + code(rival) + literal(" ("+run.Mode+"), with its confidence interval. ? marks an unreliable measurement."),
	}
	t.column("Workload", "Threads")
	t.variant(slices.DeleteFunc(slices.Clone(run.Variants), func(v string) bool { return v == rival })...)
	for _, c := range all {
		if c.Threads != all[0].Threads && c.Threads != all[len(all)-1].Threads {
			continue
		}
		text := format.Factor(c.Ratio.Median) + "×"
		if !c.Ratio.Short() {
			text += format.Attached(" ", c.Ratio.Median, c.Ratio.Lo, c.Ratio.Hi, format.Factor)
		}
		cell := flagged(text, c.Unreliable)
		if c.Faster && !c.Unreliable {
			cell.Mark = best
		}
		t.put(plain(code(c.Workload), whole(c.Threads)), c.Variant, cell)
	}
	return t
}
