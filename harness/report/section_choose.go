package report

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/compare"
	"xidlab/harness/pin"
	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/harness/workload"
	"xidlab/internal/format"
)

// choose is the table to choose by.
func (m *model) choose() *Section {
	s := &Section{ID: "choose", Title: "Which to choose"}
	m.designs(s)
	if len(m.chosen) == 0 {
		s.note("Nothing to choose by: no workload was measured on two designs in one run. `xbench run` does that.")
		m.prices(s)
		return s
	}
	t := &Table{Caption: "By kind of work: which design is fastest, and how much longer the next one takes. Find the lines that are like your workload."}
	t.column("Kind of work")
	t.figures("Threads")
	t.column("Fastest", "Perhaps slower", "The next takes", "And the slowest")
	t.figures("Pairs")
	for i, c := range m.chosen {
		row := Row{Group: i == 0 || m.chosen[i-1].kind.name != c.kind.name}
		row.Cells = append(plain(Text(c.kind.name), Text(fmt.Sprint(c.threads))), c.cells()...)
		t.Rows = append(t.Rows, row)
	}
	pairs := 0
	for _, c := range m.chosen {
		pairs += len(c.variants) * (len(c.variants) - 1) / 2
	}
	t.Notes = append(t.Notes, Text(fmt.Sprintf(
		"×r [lo, hi]: it takes r times as long, the median of the ratios of neighbouring slices, over all parameters and modes in which they were measured (pinned or not, with the collector and without); lo to hi is its confidence interval, corrected for %d comparisons: with %s all of them hold at once. Several names: no difference of more than %s between them could be told. Not told, perhaps, in parentheses: the figures as they are, which may be so by chance. The ratios are of neighbouring slices; the plots below show each design for itself, so where one has fast and slow spells they need not agree.",
		pairs, stats.Percent(compare.DefaultOptions().Confidence), stats.Percent(margin))))
	if m.marked() {
		t.Notes = append(t.Notes, "* Too few slices were undisturbed, so the others were compared, too: trust who is faster, but not by how much.")
	}
	t.Command = m.commandOf(m.chosen[0].run, "")
	s.add(t)
	s.add(m.advice()...)
	m.prices(s)
	m.allocations(s)
	return s
}

// designs says in a line what each of them is.
func (m *model) designs(s *Section) {
	var list Terms
	for _, v := range m.variants {
		if v.Summary != "" {
			list = append(list, Term{Text(format.Code(v.Name)), Text(v.Summary)})
		}
	}
	if len(list) > 0 {
		s.add(list)
	}
}

// cells say who is fastest, and by how much.
func (c *choice) cells() []Cell {
	pairs := Cell{Text: Text(fmt.Sprint(c.pairs()))}
	if !c.decided() {
		if c.pairs() < c.needs {
			pairs = Cell{Text(fmt.Sprintf("%d of %d needed", c.pairs(), c.needs)), Doubtful}
		}
		// The figures as they are, which may be so by chance.
		lean := func(i int) Cell {
			if r := c.lines[i].Ratio; r > 0 {
				return Cell{Text("(" + times(r) + " · " + format.Code(c.variants[i]) + ")" + c.lines[i].mark()), Doubtful}
			}
			return Cell{}
		}
		slowest := Cell{}
		if last := len(c.variants) - 1; last > 1 {
			slowest = lean(last)
		}
		best := "not told (" + format.Code(c.leader()) + " leads)"
		next := lean(1)
		if c.lines[1].Ratio <= 1 { // so it does not
			best, next = "not told", Cell{}
		}
		return []Cell{{Text(best), Doubtful}, {}, next, slowest, pairs}
	}
	var best, perhaps []string
	for _, v := range c.unbeaten() {
		if i := slices.Index(c.variants, v); c.close(i) {
			best = append(best, format.Code(v))
		} else {
			perhaps = append(perhaps, "("+times(c.lines[i].Ratio)+" · "+format.Code(v)+")")
		}
	}
	name, l := c.next()
	next := Cell{Text(interval(l) + " · " + format.Code(name)), Plain}
	slowest := Cell{}
	for i, v := range slices.Backward(c.variants) {
		if c.behind(i) && v != name {
			slowest.Text = Text(interval(c.lines[i]) + " · " + format.Code(v))
			break
		}
	}
	return []Cell{{Text(strings.Join(best, ", ")), Best}, {Text(strings.Join(perhaps, ", ")), Doubtful}, next, slowest, pairs}
}

// pairs is the most pairs that any two variants have.
func (c *choice) pairs() (n int) {
	for _, l := range c.lines {
		n = max(n, l.N)
	}
	return n
}

// advice shows each design beside the fastest.
func (m *model) advice() []Block {
	t := &Table{Caption: "Design by design: how much longer each takes than the fastest. =, not told apart from it; in parentheses, perhaps; ?, not told."}
	t.column("Kind of work")
	t.figures("Threads")
	for _, v := range m.variants {
		t.figures(format.Code(v.Name))
	}
	for i, c := range m.chosen {
		row := Row{Group: i == 0 || m.chosen[i-1].kind.name != c.kind.name}
		row.Cells = plain(Text(c.kind.name), Text(fmt.Sprint(c.threads)))
		for _, v := range m.variants {
			row.Cells = append(row.Cells, c.beside(v.Name))
		}
		t.Rows = append(t.Rows, row)
	}
	return []Block{t, m.works()}
}

// works says what is measured for each kind of work.
func (m *model) works() *Table {
	t := &Table{Caption: "What is measured for each kind of work. One operation is what the line tells."}
	t.column("Kind of work", "Workload", "What it does")
	seen := map[string]bool{}
	for _, c := range m.cases() {
		for _, row := range c.run.Measured() {
			name := row.FullName()
			if seen[name] || !c.has(row) {
				continue
			}
			seen[name] = true
			does := "the operations of a recorded server, as fast as possible"
			if found, err := workload.Find(name); err == nil {
				does = found[0].Summary()
			}
			t.Rows = append(t.Rows, Row{Group: true, Cells: plain(Text(c.kind.name), Text(format.Code(name)), Text(does))})
		}
	}
	return t
}

// beside is how the variant compares with the fastest.
func (c *choice) beside(variant string) Cell {
	i := slices.Index(c.variants, variant)
	switch {
	case i < 0:
		return Cell{}
	case !c.decided():
		return Cell{"?", Doubtful}
	case c.behind(i):
		return Cell{Text(times(c.lines[i].Ratio) + c.lines[i].mark()), Plain}
	case !c.close(i):
		return Cell{Text("(" + times(c.lines[i].Ratio) + ")"), Doubtful}
	case len(c.unbeaten()) == 1:
		return Cell{"fastest", Best}
	}
	return Cell{"=", Best}
}

const pricesTitle = "What it costs beside time"

// prices are what the designs cost beside time.
func (m *model) prices(s *Section) {
	t := &Table{Caption: "What each design costs beside time. These are properties of the code, not figures."}
	t.column("Design", "A snapshot costs", "Who waits for whom", "Order of xids", "Memory", "Snapshots that are refused")
	for _, v := range m.variants {
		if v.Snapshot+v.Blocks+v.Order+v.Memory+v.Stale == "" {
			continue
		}
		t.Rows = append(t.Rows, Row{Variant: v.Name, Cells: plain(Text(format.Code(v.Name)), Text(v.Snapshot), Text(v.Blocks), Text(v.Order), Text(v.Memory), Text(v.Stale))})
	}
	if len(t.Rows) > 0 {
		s.add(Heading{"prices", pricesTitle}, t)
	}
}

// allocations are the bytes that an operation allocates, which are counted.
func (m *model) allocations(s *Section) {
	t := &Table{Caption: "Bytes allocated per operation, with the most threads that had a CPU each. They are counted, not sampled; they vary with retries."}
	t.column("Workload")
	t.variant(m.variantNames()...)
	// Each workload once, of the run that the choices for it are from.
	seen := map[string]bool{}
	for _, c := range m.cases() {
		for _, g := range groups(c.run) {
			if g.crowded || seen[g.name] || !slices.ContainsFunc(g.rows, c.kind.of) {
				continue
			}
			seen[g.name] = true
			if t.Command == nil {
				t.Command = m.commandOf(c.run, "")
			}
			for _, r := range g.rows {
				cell := Cell{Text: "–"}
				if r.BytesPerOp != pin.Unknown {
					cell.Text = Text(digits(r.BytesPerOp))
				}
				t.put(plain(Text(format.Code(g.name))), r.Variant, cell)
			}
		}
	}
	if len(t.Rows) > 0 {
		s.add(t)
	}
}

// A group is the rows of a workload at its largest number of threads that had a CPU
// each, in the first of its modes, or of all if none had.
type group struct {
	name    string // of the workload, with parameters
	threads int
	mode    string
	crowded bool
	rows    []*result.Row
}

// groups returns a group for each workload, in order of appearance.
func groups(r *result.Run) (list []group) {
	at := map[string]int{}
	for _, row := range r.Measured() {
		crowded := row.Threads > max(r.Env.GOMAXPROCS, 1)
		name := row.FullName()
		k, ok := at[name]
		if !ok {
			k, at[name] = len(list), len(list)
			list = append(list, group{name: name, threads: row.Threads, mode: row.Mode(), crowded: crowded})
		}
		switch g := &list[k]; {
		case row.Mode() != g.mode || crowded && !g.crowded || row.Threads < g.threads && crowded == g.crowded:
		case row.Threads > g.threads || g.crowded && !crowded:
			g.threads, g.crowded, g.rows = row.Threads, crowded, []*result.Row{row}
		default:
			g.rows = append(g.rows, row)
		}
	}
	return list
}
