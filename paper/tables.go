package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/costs"
	"xidlab/harness/evidence"
	"xidlab/harness/result"
	"xidlab/internal/format"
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
		"active":    {"main", activeTable},
		"workloads": {"main", workloadTable},
		"models":    {"main", workloadTable}, // a text has each name once
		"ssi":       {"ssi", ssiTable},
		"endurance": {"endurance", enduranceTable},
		"costs":     {"costs", costsTable},
		"explore":   {"explore", exploreTable},
		"mutants":   {"mutants", mutantsTable},
		"check":     {"check", checkTable},
		"isolation": {"isolation", isolationTable},
		"selftest":  {"selftest", selfTestTable},
		"limits":    {"predict", limitsTable},
		"targets":   {"validation", targetsTable},
		"errors":    {"validation", errorsTable},
	}
}

// distinct returns the keys of a list, each once, in order of appearance.
func distinct[T any, K comparable](list []T, key func(T) K) (keys []K) {
	for _, x := range list {
		if k := key(x); !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys
}

// workloadsOf returns the workloads of a run, with their parameters, in its order.
func workloadsOf(run *result.Run) []string {
	return distinct(run.Measured(), (*result.Row).FullName)
}

// threadsOf returns the numbers of threads of a run, ascending.
func threadsOf(run *result.Run) []int {
	list := distinct(run.Measured(), func(r *result.Row) int { return r.Threads })
	slices.Sort(list)
	return list
}

// variantsOf returns those of the variants that a run has, in their order.
func variantsOf(run *result.Run) (list []string) {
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
	g := grid{head: append([]string{"workload", "threads"}, format.Codes(shown)...), left: 1}
	for _, w := range workloadsOf(f.run) {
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
	g.note = "In brackets: the median ratio of paired samples to `" + shown[0] + "`, bold if its interval is below one. It can differ from the ratio of the medians."
	if note := out.note(); note != "" {
		g.note += " " + note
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
	case short(l):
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
	g := grid{head: []string{"rule or variant"}, left: 1}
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
			variant, prefix := result.Baseline, every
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
	only, verdict := c.opt("variant"), c.opt("verdict")
	lines := costLines(f.run)
	lines = slices.DeleteFunc(lines, func(l costs.Line) bool {
		return only != "" && l.Variant != only || verdict != "" && string(l.Verdict) != verdict
	})
	threads := distinct(lines, func(l costs.Line) int { return l.Threads })
	slices.Sort(threads)
	g := grid{head: []string{"operation"}, left: 1}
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
			cells[3] = style{digits: 2}.number(l.OfAim)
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
	g.note = "Targets are upper limits. Missed targets are bold."
	if len(reasons) > 0 {
		g.note += " ?: unknown, because " + strings.Join(reasons, "; ") + "."
	}
	return g
}

// exploreTable sums up the searches of each variant.
func exploreTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{head: []string{"variant", "programs", "complete", "bounded", "incomplete", "violations", "executions", "redundant", "most steps"}, left: 1}
	for _, v := range f.evidence.Explore.Subjects() {
		row := []string{"`" + v + "`"}
		for _, what := range []string{"searches", "complete", "bounded", "cut", "wrong", "executions", "redundant", "longest"} {
			row = append(row, out.at("explore %s variant=%s", what, v))
		}
		g.rows = append(g.rows, row)
	}
	return g
}

// mutantsTable sums up what each layer of the tests kills.
func mutantsTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{head: []string{"layer", "must kill", "killed", "by this layer only"}, left: 1}
	for _, l := range evidence.Layers {
		g.rows = append(g.rows, []string{strings.Replace(l, evidence.LayerKit, "suite", 1), out.at("mutants claimed layer=%s", l), out.at("mutants killed layer=%s", l), out.at("mutants only layer=%s", l)})
	}
	return g
}

// checkTable sums up what was recorded of real threads and judged.
func checkTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{head: []string{"variant", "recordings", "operations", "overlapped", "visibility checks", "commit or abort races", "violations"}, left: 1}
	for _, v := range distinct(f.evidence.Check.Subjects, func(s evidence.Checked) string { return s.Subject }) {
		row := []string{"`" + v + "`"}
		for _, what := range []string{"recordings", "operations", "overlapped", "answers", "raced", "violations"} {
			row = append(row, out.at("check %s variant=%s", what, v))
		}
		g.rows = append(g.rows, row)
	}
	return g
}

// isolationTable says which anomalies each level showed, over all variants.
func isolationTable(out *cells, f *file, _ *call, _ style) grid {
	var levels []string
	seen := map[string][]string{}
	for _, s := range f.evidence.Isolation.Subjects {
		for _, l := range s.Levels {
			if l.Unsupported() {
				continue
			}
			if !slices.Contains(levels, l.Name) {
				levels = append(levels, l.Name)
			}
			for _, a := range l.Anomalies {
				if name := a.Name; !slices.Contains(seen[l.Name], name) {
					seen[l.Name] = append(seen[l.Name], name)
				}
			}
		}
	}
	g := grid{head: []string{"level", "observed anomalies", "transactions", "forbidden"}, left: 2}
	for _, l := range levels {
		slices.Sort(seen[l])
		g.rows = append(g.rows, []string{strings.ReplaceAll(l, "-", " "), cmp.Or(strings.Join(seen[l], "; "), "none"), out.at("isolation transactions level=%s", l), out.at("isolation forbidden level=%s", l)})
	}
	return g
}

// selfTestTable says how often the gate was right.
func selfTestTable(out *cells, f *file, _ *call, _ style) grid {
	x := f.evidence.SelfTest
	g := grid{head: []string{"", "all", "PASS", "FAIL", "INCONCLUSIVE"}, left: 1}
	for _, r := range []struct {
		name string
		t    evidence.Tally
	}{
		{"unchanged runs", x.SameRuns}, {"runs with a slowdown", x.SlowedRuns},
		{"slowed benchmarks", x.SlowedBench}, {"other benchmarks", x.OtherBench},
		{"runs with a periodic cost", x.Periodic}, {"runs with a one-time cost", x.OneTime},
	} {
		if r.t.All() == 0 {
			continue
		}
		g.rows = append(g.rows, []string{r.name, strconv.Itoa(r.t.All()), strconv.Itoa(r.t.Pass), strconv.Itoa(r.t.Fail), strconv.Itoa(r.t.Inconclusive)})
	}
	return g
}
