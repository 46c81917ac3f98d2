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

// tables are the tables of the texts, by name.
func tables() map[string]func(*engine, *call, style) (grid, []string, error) {
	return map[string]func(*engine, *call, style) (grid, []string, error){
		"active":    (*engine).activeTable,
		"workloads": (*engine).workloadTable,
		"latency":   (*engine).latencyTable,
		"reclaim":   (*engine).reclaimTable,
		"ssi":       (*engine).ssiTable,
		"costs":     (*engine).costsTable,
		"explore":   (*engine).exploreTable,
		"mutants":   (*engine).mutantsTable,
		"check":     (*engine).checkTable,
		"isolation": (*engine).isolationTable,
		"selftest":  (*engine).selfTestTable,
	}
}

// names are those of the variants, in the order in which they are shown.
func names() (list []string) {
	for _, v := range variants.All {
		list = append(list, v.Name)
	}
	return list
}

// workloadsOf returns the workloads of a run, with their parameters, in its order.
func workloadsOf(run *result.Run) (list []string) {
	for i := range run.Rows {
		if r := &run.Rows[i]; r.Variant != result.Reference && len(r.Slices) > 0 && !slices.Contains(list, r.FullName()) {
			list = append(list, r.FullName())
		}
	}
	return list
}

// threadsOf returns the numbers of threads of a run, ascending.
func threadsOf(run *result.Run) (list []int) {
	for _, r := range run.Rows {
		if r.Variant != result.Reference && len(r.Slices) > 0 && !slices.Contains(list, r.Threads) {
			list = append(list, r.Threads)
		}
	}
	slices.Sort(list)
	return list
}

// variantsOf returns those of the variants that a run has, in their order.
func variantsOf(run *result.Run) (list []string) {
	for _, v := range names() {
		if slices.ContainsFunc(run.Rows, func(r result.Row) bool { return r.Variant == v && len(r.Slices) > 0 }) {
			list = append(list, v)
		}
	}
	return list
}

// activeTable is the cost of a transaction beside others that are open.
func (e *engine) activeTable(*call, style) (grid, []string, error) {
	f, err := e.store.runOf("main")
	if err != nil {
		return grid{}, nil, err
	}
	g := grid{head: append([]string{"open", "threads"}, format.Codes(variantsOf(f.run))...)}
	c := cells{e: e}
	for _, threads := range threadsOf(f.run) {
		for _, w := range workloadsOf(f.run) {
			open, ok := strings.CutPrefix(w, "txn-snapshot/active=")
			if !ok {
				continue
			}
			row := []string{open, strconv.Itoa(threads)}
			for _, v := range variantsOf(f.run) {
				row = append(row, c.at("ns %s %s threads=%d", w, v, threads))
			}
			g.rows = append(g.rows, row)
		}
	}
	g.note = c.note()
	return g, c.from, c.err
}

// workloadTable is every workload but those, with ratios to the baseline.
func (e *engine) workloadTable(*call, style) (grid, []string, error) {
	f, err := e.store.runOf("main")
	if err != nil {
		return grid{}, nil, err
	}
	g := grid{head: append([]string{"workload", "threads"}, format.Codes(variantsOf(f.run))...), left: 1}
	c := cells{e: e}
	for _, w := range workloadsOf(f.run) {
		if strings.HasPrefix(w, "txn-snapshot/") {
			continue
		}
		for _, threads := range threadsOf(f.run) {
			row := []string{"`" + w + "`", strconv.Itoa(threads)}
			for _, v := range variantsOf(f.run) {
				cell := c.at("ns %s %s threads=%d", w, v, threads)
				if v != result.Baseline {
					cell += " " + e.ratioCell(&c, f, w, v, threads)
				}
				row = append(row, cell)
			}
			g.rows = append(g.rows, row)
		}
	}
	g.note = "In brackets the ratio to `" + result.Baseline + "`, bold where its interval lies below one: the median over pairs of neighbouring slices, which need not be the quotient of the medians."
	if note := c.note(); note != "" {
		g.note += " " + note
	}
	return g, c.from, c.err
}

// ratioCell is a ratio to the baseline in brackets.
func (e *engine) ratioCell(c *cells, f *file, workload, variant string, threads int) string {
	l, err := e.pair(f, filter{workload: workload, threads: strconv.Itoa(threads)}, variant, result.Baseline)
	if err != nil || l.N == 0 {
		if c.err == nil {
			c.err = err
		}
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

// latencyTable is the distribution of single calls.
func (e *engine) latencyTable(c *call, _ style) (grid, []string, error) {
	workload, threads, in := cmp.Or(c.opt("workload"), "txn-snapshot/active=256"), cmp.Or(c.opt("threads"), "2"), cmp.Or(c.opt("in"), "main")
	f, err := e.store.runOf(in)
	if err != nil {
		return grid{}, nil, err
	}
	shown := splitComma(cmp.Or(c.opt("variants"), "rwmutex,sharded,epoch"))
	quantiles := []string{"0.5", "0.99", "0.999", "max"}
	g := grid{head: []string{"call", "variant", "p50", "p99", "p99.9", "longest"}, left: 2}
	out := cells{e: e}
	for _, v := range variantsOf(f.run) {
		if !slices.Contains(shown, v) {
			continue
		}
		row, err := (filter{workload: workload, variant: v, threads: threads}).pick(f.run)
		if err != nil {
			return grid{}, nil, err
		}
		for _, l := range row.Latencies {
			cells := []string{l.Op, "`" + v + "`"}
			for _, q := range quantiles {
				if q == "max" || hasQuantile(l, q) {
					cells = append(cells, out.at("latency %s %s %q %s threads=%s in=%s", workload, v, l.Op, q, threads, in))
				} else {
					cells = append(cells, "–")
				}
			}
			g.rows = append(g.rows, cells)
		}
	}
	slices.SortStableFunc(g.rows, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	g.note = out.note()
	if slices.ContainsFunc(g.rows, func(row []string) bool { return slices.Contains(row, "–") }) {
		g.note = strings.TrimSpace(g.note + " –: too few calls were timed to tell.")
	}
	return g, out.from, out.err
}

func hasQuantile(l result.Latency, q string) bool {
	x, err := strconv.ParseFloat(q, 64)
	if err != nil {
		return false
	}
	_, ok := l.At(x)
	return ok
}

// reclaimTable compares a log that the collector frees with one that is used again.
func (e *engine) reclaimTable(c *call, _ style) (grid, []string, error) {
	const collected, reused = "epoch", "epoch-recycle"
	threads := cmp.Or(c.opt("threads"), "2")
	f, err := e.store.runOf("main")
	if err != nil {
		return grid{}, nil, err
	}
	g := grid{head: []string{"workload", "`" + collected + "`", "`" + reused + "`", "ratio", "allocated: `" + collected + "`", "`" + reused + "`", "kept, B: `" + collected + "`", "`" + reused + "`"}, left: 1}
	out := cells{e: e}
	chosen := splitComma(cmp.Or(c.opt("workloads"), "autocommit,txn,txn-snapshot/active=256,rollback,mixed"))
	for _, w := range workloadsOf(f.run) {
		if !slices.Contains(chosen, w) {
			continue
		}
		row := []string{"`" + w + "`"}
		for _, v := range []string{collected, reused} {
			row = append(row, out.at("ns %s %s threads=%s", w, v, threads))
		}
		row = append(row, out.at("interval %s %s/%s threads=%s", w, reused, collected, threads))
		for _, v := range []string{collected, reused} {
			row = append(row, out.at("bytes %s %s threads=%s", w, v, threads))
		}
		for _, v := range []string{collected, reused} {
			row = append(row, e.kept(&out, f, w, v, threads))
		}
		g.rows = append(g.rows, row)
	}
	g.note = strings.TrimSpace("Ratio: of the times, its interval. Kept: live memory that an operation leaves behind. " + out.note())
	return g, out.from, out.err
}

// kept is the memory that a manager keeps of a transaction when all have ended.
func (e *engine) kept(c *cells, f *file, workload, variant, threads string) string {
	const metric = "retained-B/op"
	row, err := (filter{workload: workload, variant: variant, threads: threads}).pick(f.run)
	if err != nil || !slices.ContainsFunc(row.Metrics, func(m result.Metric) bool { return m.Name == metric }) {
		return "–"
	}
	return c.at("metric %s %s %s threads=%s digits=2", workload, variant, metric, threads)
}

// ssiTable is what serializable transactions on a store were refused, played in turns
// from a seed, so that the numbers are no matter of luck: by each variant, and by a rule
// that refuses every pivot.
func (e *engine) ssiTable(*call, style) (grid, []string, error) {
	f, err := e.store.runOf("ssi")
	if err != nil {
		return grid{}, nil, err
	}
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
	g := grid{head: []string{"of all transactions"}, left: 1}
	rows := [][]string{{"every pivot refused"}}
	variants := variantsOf(f.run)
	for _, v := range variants {
		rows = append(rows, []string{"`" + v + "`"})
	}
	threads := threadsOf(f.run)
	c := cells{e: e}
	for _, w := range workloadsOf(f.run) {
		keys, ok := strings.CutPrefix(w, "ssi/keys=")
		if !ok || strings.Contains(keys, "/") {
			continue
		}
		g.head = append(g.head, keys+": refused", "needless", "avoidable")
		for i := range rows {
			variant, prefix := result.Baseline, every
			if i > 0 {
				variant, prefix = variants[i-1], ""
			}
			for _, m := range of(prefix) {
				share := c.at("metric %s %s %s threads=%d in=ssi digits=2", w, variant, m, threads[len(threads)-1])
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
	return g, c.from, c.err
}

// costsTable is what the operations cost, beside their aims: a row for each operation,
// with as many groups of columns as there are numbers of threads.
func (e *engine) costsTable(c *call, s style) (grid, []string, error) {
	only, verdict := c.opt("variant"), c.opt("verdict")
	lines, f, err := e.costLines()
	if err != nil {
		return grid{}, nil, err
	}
	lines = slices.DeleteFunc(lines, func(l costs.Line) bool {
		return only != "" && l.Variant != only || verdict != "" && string(l.Verdict) != verdict
	})
	var threads []int
	for _, l := range lines {
		if !slices.Contains(threads, l.Threads) {
			threads = append(threads, l.Threads)
		}
	}
	slices.Sort(threads)
	g := grid{head: []string{"operation"}, left: 1}
	for _, n := range threads {
		g.head = append(g.head, fmt.Sprintf("%d: time", n), "× F1", "aim", "of it")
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
	g.note = "Aims are the most that an operation is meant to cost; bold: missed."
	if len(reasons) > 0 {
		g.note += " ?: unknown, because " + strings.Join(reasons, "; ") + "."
	}
	return g, []string{f.path}, nil
}

// exploreTable sums up the searches of each variant.
func (e *engine) exploreTable(*call, style) (grid, []string, error) {
	f, err := e.store.evidenceOf("explore")
	if err != nil {
		return grid{}, nil, err
	}
	g := grid{head: []string{"variant", "programs", "complete", "within a bound", "cut off", "wrong", "executions", "redundant", "longest"}, left: 1}
	c := cells{e: e}
	for _, v := range subjectsOf(f.evidence.Explore.Searches, func(s evidence.Search) string { return s.Subject }) {
		row := []string{"`" + v + "`"}
		for _, what := range []string{"searches", "complete", "bounded", "cut", "wrong", "executions", "redundant", "longest"} {
			row = append(row, c.at("explore %s variant=%s", what, v))
		}
		g.rows = append(g.rows, row)
	}
	return g, c.from, c.err
}

func subjectsOf[T any](list []T, of func(T) string) (names []string) {
	for _, x := range list {
		if !slices.Contains(names, of(x)) {
			names = append(names, of(x))
		}
	}
	return names
}

// mutantsTable sums up what each layer of the tests kills.
func (e *engine) mutantsTable(*call, style) (grid, []string, error) {
	g := grid{head: []string{"layer", "claims", "kills", "alone"}, left: 1}
	c := cells{e: e}
	for _, l := range evidence.Layers {
		g.rows = append(g.rows, []string{l, c.at("mutants claimed layer=%s", l), c.at("mutants killed layer=%s", l), c.at("mutants only layer=%s", l)})
	}
	return g, c.from, c.err
}

// checkTable sums up what was recorded of real threads and judged.
func (e *engine) checkTable(*call, style) (grid, []string, error) {
	f, err := e.store.evidenceOf("check")
	if err != nil {
		return grid{}, nil, err
	}
	g := grid{head: []string{"variant", "recordings", "operations", "overlapped", "answers", "finishes raced", "violations"}, left: 1}
	c := cells{e: e}
	for _, v := range subjectsOf(f.evidence.Check.Subjects, func(s evidence.Checked) string { return s.Subject }) {
		row := []string{"`" + v + "`"}
		for _, what := range []string{"recordings", "operations", "overlapped", "answers", "raced", "violations"} {
			row = append(row, c.at("check %s variant=%s", what, v))
		}
		g.rows = append(g.rows, row)
	}
	return g, c.from, c.err
}

// isolationTable says which anomalies each level showed, over all variants.
func (e *engine) isolationTable(*call, style) (grid, []string, error) {
	f, err := e.store.evidenceOf("isolation")
	if err != nil {
		return grid{}, nil, err
	}
	var levels []string
	seen := map[string][]string{}
	for _, s := range f.evidence.Isolation.Subjects {
		for _, l := range s.Levels {
			if !l.Supported {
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
	g := grid{head: []string{"level", "anomalies that were seen", "transactions", "forbidden"}, left: 2}
	c := cells{e: e}
	for _, l := range levels {
		slices.Sort(seen[l])
		g.rows = append(g.rows, []string{strings.ReplaceAll(l, "-", " "), cmp.Or(strings.Join(seen[l], "; "), "none"), c.at("isolation transactions level=%s", l), c.at("isolation forbidden level=%s", l)})
	}
	return g, c.from, c.err
}

// selfTestTable says how often the gate was right.
func (e *engine) selfTestTable(*call, style) (grid, []string, error) {
	f, err := e.store.evidenceOf("selftest")
	if err != nil {
		return grid{}, nil, err
	}
	x := f.evidence.SelfTest
	g := grid{head: []string{"", "all", "PASS", "FAIL", "INCONCLUSIVE"}, left: 1}
	for _, r := range []struct {
		name string
		t    evidence.Tally
	}{
		{"runs with nothing slowed", x.SameRuns}, {"runs with something slowed", x.SlowedRuns},
		{"benchmarks that were slowed", x.SlowedBench}, {"other benchmarks", x.OtherBench},
	} {
		g.rows = append(g.rows, []string{r.name, strconv.Itoa(r.t.All()), strconv.Itoa(r.t.Pass), strconv.Itoa(r.t.Fail), strconv.Itoa(r.t.Inconclusive)})
	}
	return g, []string{f.path}, nil
}
