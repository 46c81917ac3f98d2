package report

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/internal/measured"
)

// measuredSection returns a section with an introduction and its blocks. Without blocks it is empty, and so left out.
func measuredSection(id, title string, intro richText, blocks ...[]block) *section {
	s := &section{ID: id, Title: title}
	if all := slices.Concat(blocks...); len(all) > 0 {
		s.say(intro)
		s.add(all...)
	}
	return s
}

func (m *model) throughput() *section {
	return measuredSection("throughput", "Throughput against threads",
		"`xbench plot` adds the other pinning and Go GC modes.",
		m.figures("throughput", "trace"), fits(m.runs...))
}

func (m *model) active() *section {
	return measuredSection("active", "Cost against open transactions",
		"A variant that copies the active set takes longer for each snapshot the more transactions are open.", m.figures("cost"))
}

func (m *model) latency() *section {
	plots := m.figures("latency-txn", "latency-long-readers")
	if len(plots) == 0 {
		plots = m.figures("latency")
		plots = plots[:min(len(plots), 1)]
	}
	return measuredSection("latency", "Tail latency",
		"Sampled calls. Times of a few nanoseconds are below the timer's resolution. `xbench plot -kind latency` draws every workload.",
		plots)
}

func (m *model) memory() *section {
	return measuredSection("memory", "Memory",
		"Retained memory is the growth of the live heap during one short sample. It includes memory that a variant frees later.",
		m.figures("memory-bytes", "memory-retained"))
}

func (m *model) tradeOffs() *section {
	s := &section{ID: "choose", Title: "Trade-offs"}
	t := &dataTable{Caption: "Properties of each design that the benchmarks do not show."}
	t.column("Variant", "Design", "Snapshot cost", "Blocking", "Xid order", "Memory", "Snapshot too old", "Consider it if")
	for _, v := range m.variants {
		row := tableRow{Cells: plain(code(v.Name))}
		for _, text := range []string{string(literal(v.Summary)), v.Price.Snapshot, v.Price.Blocks, v.Price.Order, v.Price.Memory, v.Price.Stale, v.Price.If} {
			row.Cells = append(row.Cells, tableCell{Text: richText(cmp.Or(text, "–"))})
		}
		if m.hasVerdict(v.Name, bad) {
			row.Cells[len(row.Cells)-1] = tableCell{"excluded: it failed a correctness check", bad}
		}
		t.Rows = append(t.Rows, row)
	}
	if len(t.Rows) > 0 {
		s.add(t)
	}
	return s
}

func (m *model) correct() *section {
	s := &section{ID: "correct", Title: "Correctness"}
	t := &dataTable{Caption: "Results of the saved checks. They cover the executions that were tried and are not a proof."}
	t.column("Variant")
	for _, check := range checks {
		t.column(check.title)
		t.Notes = append(t.Notes, richText(check.title)+": "+code(check.command+m.with()))
	}
	for _, v := range m.subjects() {
		row := tableRow{Cells: plain(code(v))}
		for _, check := range checks {
			row.Cells = append(row.Cells, cmp.Or(m.verdicts[v][check.kind], tableCell{"not checked", doubtful}))
		}
		t.Rows = append(t.Rows, row)
	}
	if len(t.Rows) > 0 {
		s.add(t)
	}
	return s
}

// parameters shows the long reader and the sweeps of the main run, unless the opening or the section on the store does.
func (m *model) parameters() *section {
	if len(m.runs) == 0 {
		return new(section)
	}
	var plots []block
	for _, f := range m.figuresOf(m.runs[0], "reader", "sweep") {
		ofStage := func(key string, rows []measured.Row) bool {
			return rows != nil && strings.HasPrefix(f.Chart.Name, "sweep-"+key)
		}
		if !slices.Contains([]string{"sweep-ops", "reader-heap"}, f.Chart.Name) && !ofStage("work", m.runs[0].Work) &&
			!ofStage("padding", m.runs[0].Padding) {
			plots = append(plots, f)
		}
	}
	return measuredSection("parameters", "Parameters", "Each plot varies one parameter of a variant or workload.",
		plots)
}
