package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/report"
	"xidlab/harness/verdict/costs"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// A table is built from one result. Its cells record the first error.
type table struct {
	result string // a step of the plan
	build  func(out *cells, f *file, c *call, s style) grid
}

// tables are the tables of the texts, by name.
func tables() map[string]table {
	return map[string]table{
		"answers":   {"scorecard", answersTable},
		"active":    {"main", activeTable},
		"workloads": {"main", workloadTable},
		"models":    {"main", workloadTable}, // a text has each name once
		"sessions":  {"main", workloadTable},
		"ssi":       {"ssi", ssiTable},
		"endurance": {"endurance", enduranceTable},
		"rivals":    {"rivals", rivalsTable},
		"badger":    {"badger", badgerTable},
		"patterns":  {"patterns", patternsTable},
		"costs":     {"costs", costsTable},
		"explore":   {"explore", evidenceTable},
		"mutants":   {"mutants", evidenceTable},
		"check":     {"check", evidenceTable},
		"isolation": {"isolation", evidenceTable},
		"selftest":  {"selftest", evidenceTable},
		"limits":    {"predict", limitsTable},
		"targets":   {"validation", evidenceTable},
		"errors":    {"validation", errorsTable},
	}
}

// workloadsOf returns the workloads of a run, with their parameters, in its order.
func workloadsOf(run *measured.Run) []string {
	return format.Distinct(run.Measured(), (*measured.Row).FullName)
}

// threadsOf returns the numbers of threads of a run, ascending.
func threadsOf(run *measured.Run) []int {
	list := format.Distinct(run.Measured(), func(r *measured.Row) int { return r.Threads })
	slices.Sort(list)
	return list
}

// variantsOf returns those of the variants that a run has, in their order.
func variantsOf(run *measured.Run) (list []string) {
	for _, v := range variants.All {
		if slices.Contains(run.Variants(), v.Name) {
			list = append(list, v.Name)
		}
	}
	return list
}

// activeTable is the cost of a transaction beside others that are open.
func activeTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{head: append([]string{"open", "threads"}, format.Codes(variantsOf(f.run))...)}
	for _, threads := range threadsOf(f.run) {
		for _, w := range workloadsOf(f.run) {
			open, ok := strings.CutPrefix(w, "txn-snapshot/active=")
			if !ok {
				continue
			}
			row := []string{open, strconv.Itoa(threads)}
			for _, v := range variantsOf(f.run) {
				row = append(row, out.at("ns %s %s threads=%d", w, v, threads))
			}
			g.rows = append(g.rows, row)
		}
	}
	g.note = out.note()
	return g
}

// workloadTable is every workload but those, with ratios to the first variant.
func workloadTable(out *cells, f *file, c *call, _ style) grid {
	shown := splitComma(cmp.Or(c.opt("variants"), strings.Join(variantsOf(f.run), ",")))
	g := grid{head: append([]string{"workload", "threads"}, format.Codes(shown)...), align: "l"}
	for _, w := range splitComma(cmp.Or(c.opt("workloads"), strings.Join(workloadsOf(f.run), ","))) {
		if strings.HasPrefix(w, "txn-snapshot/") || strings.HasSuffix(w, "-reduced") { // the table has the full trace
			continue
		}
		for _, threads := range threadsOf(f.run) {
			row := []string{"`" + w + "`", strconv.Itoa(threads)}
			for _, v := range shown {
				cell := out.at("ns %s %s threads=%d", w, v, threads)
				if v != shown[0] {
					cell += " " + out.ratio(f, w, v, shown[0], threads)
				}
				row = append(row, cell)
			}
			g.rows = append(g.rows, row)
		}
	}
	g.note = "In brackets: the median ratio of paired samples to `" + shown[0] + "`, bold if its interval is below one.\n" +
		"It can differ from the ratio of the medians."
	if note := out.note(); note != "" {
		g.note += "\n" + note
	}
	return g
}

// ratio is a ratio to the baseline in brackets.
func (c *cells) ratio(f *file, workload, variant, baseline string, threads int) string {
	l, err := c.e.pair(f, filter{workload: workload, threads: strconv.Itoa(threads)}, variant, baseline)
	if err != nil || l.N == 0 {
		c.err = cmp.Or(c.err, err)
		return "(–)"
	}
	text := "(" + style{digits: 2}.number(l.Ratio) + ")"
	switch {
	case l.TooFew != "":
		c.doubt = true
		return text + "†"
	case l.Hi < 1:
		return "**" + text + "**"
	}
	return text
}

// ssiTable is what serializable transactions on a store were refused, played in turns
// from a seed, so that the numbers are no matter of luck: by each variant, and by a rule
// that refuses every pivot.
func ssiTable(out *cells, f *file, _ *call, _ style) grid {
	of := func(prefix string) []string { // the metrics of refused, needless, avoidable
		refused := prefix + "refused-of-"
		for _, r := range f.run.Rows {
			for _, m := range r.Metrics {
				if strings.HasPrefix(m.Name, refused) {
					return []string{m.Name, prefix + "needless-percent", prefix + "avoidable-percent"}
				}
			}
		}
		return nil
	}
	const every = "pivot-rule-"
	g := grid{head: []string{"rule or variant"}, align: "l"}
	rows := [][]string{{"abort every pivot"}}
	variants := variantsOf(f.run)
	for _, v := range variants {
		rows = append(rows, []string{"`" + v + "`"})
	}
	threads := threadsOf(f.run)
	for _, w := range workloadsOf(f.run) {
		keys, ok := strings.CutPrefix(w, "ssi/keys=")
		if !ok || strings.Contains(keys, "/") {
			continue
		}
		g.head = append(g.head, keys+": failures", "false positives", "avoidable")
		for i := range rows {
			variant, prefix := measured.Baseline, every
			if i > 0 {
				variant, prefix = variants[i-1], ""
			}
			for _, m := range of(prefix) {
				share := out.at("metric %s %s %s threads=%d in=ssi digits=2", w, variant, m, threads[len(threads)-1])
				if len(share) == 1 && share != "0" {
					share += ".0" // as the others of its column
				}
				rows[i] = append(rows[i], share+nbsp+"%")
			}
		}
	}
	if len(g.head) > 1 {
		g.rows = rows
	}
	return g
}

// costsTable is what the operations cost, beside their aims: a row for each operation,
// with as many groups of columns as there are numbers of threads.
func costsTable(out *cells, f *file, c *call, s style) grid {
	only := c.opt("variant")
	lines := costLines(f.run)
	lines = slices.DeleteFunc(lines, func(l costs.Line) bool {
		return only != "" && l.Variant != only
	})
	threads := format.Distinct(lines, func(l costs.Line) int { return l.Threads })
	slices.Sort(threads)
	g := grid{head: []string{"operation"}, align: "l"}
	for _, n := range threads {
		g.head = append(g.head, fmt.Sprintf("%d: time", n), "× F1", "target", "time / target")
	}
	var reasons []string
	at := map[string]int{} // rows
	for _, l := range lines {
		name := l.Operation
		if only == "" && l.Variant != costs.Variants()[0] {
			name += ", `" + l.Variant + "`"
		}
		if _, ok := at[name]; !ok {
			at[name] = len(g.rows)
			g.rows = append(g.rows, append([]string{name}, slices.Repeat([]string{"–"}, 4*len(threads))...))
		}
		cells := g.rows[at[name]][1+4*slices.Index(threads, l.Threads):]
		cells[2] = cmp.Or(strings.ReplaceAll(l.Aim, " x ", " × "), "–")
		if l.NsPerOp > 0 {
			cells[0], cells[1] = s.ns(l.NsPerOp), s.number(l.Multiple)
		} else if l.Bytes > 0 {
			cells[0] = s.bytes(l.Bytes)
		}
		if l.OfAim > 0 {
			cells[3] = format.Fixed(math.Ceil(100*l.OfAim)/100, 2) // so that no miss reads 1.00
		}
		switch l.Verdict {
		case costs.Miss:
			cells[3] = "**" + strings.TrimPrefix(cells[3]+" miss", "– ") + "**"
		case costs.Unknown:
			cells[3] += " ?"
			if !slices.Contains(reasons, l.Reason) {
				reasons = append(reasons, l.Reason)
			}
		}
	}
	g.note = "Targets are upper limits. Ratios to them are rounded up, and misses are bold."
	if len(reasons) > 0 {
		g.note += " ?: unknown, because " + strings.Join(reasons, "; ") + "."
	}
	return g
}

// evidenceTable is the table that the report has for the same evidence. The option variant selects rows.
func evidenceTable(_ *cells, f *file, c *call, s style) grid {
	return gridOf(report.EvidenceTable(f.evidence, s.percent, c.opt("variant")))
}

func gridOf(g report.Grid) grid { return grid{head: g.Head, align: g.Align, rows: g.Rows} }
