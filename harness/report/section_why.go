package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/evidence"
	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// why is what the variants themselves counted.
func (m *model) why() *Section {
	s := &Section{ID: "why", Title: "Why: what the designs counted"}
	s.say("Per 1000 operations; marked =, how many there were at the end of a slice. With the most threads that had a CPU each. What did not happen is left out. A transfer of a cache line between CPUs, a retry and a wait are what a design pays for sharing: these say how often.")
	s.add(m.figures("why")...)
	for _, r := range m.broadest {
		if m.counters(s, r) {
			return s
		}
	}
	s.note("Not recorded: `xbench run -explain` adds what the designs counted: retries, pushes, ticks of the clock, segments of the log.")
	return s
}

// counters adds a table for each variant that counted something in the run: a row for
// each counter, a column for each workload.
func (m *model) counters(s *Section, r *result.Run) bool {
	found := false
	list := groups(r)
	meanings := &Table{Caption: "What the counters are."}
	meanings.column("Counter", "What it is")
	known := map[string]bool{}
	var tables []Block
	for _, v := range m.variants {
		type what struct {
			name  string
			cells map[string]Text
		}
		var whats []*what
		var loads []string
		for _, g := range list {
			for _, row := range g.rows {
				if row.Variant != v.Name || len(row.Counters) == 0 {
					continue
				}
				loads = append(loads, g.name)
				for _, c := range row.Counters {
					name := c.Name
					if c.Gauge {
						name = "= " + name
					}
					i := slices.IndexFunc(whats, func(w *what) bool { return w.name == name })
					if i < 0 {
						i, whats = len(whats), append(whats, &what{name, map[string]Text{}})
					}
					whats[i].cells[g.name] = counted(c.Value)
					if !known[name] {
						known[name] = true
						meanings.Rows = append(meanings.Rows, Row{Cells: plain(literal(name), literal(c.Meaning))})
					}
				}
			}
		}
		if len(whats) == 0 {
			continue
		}
		found = true
		tables = append(tables, Heading{"why-" + v.Name, v.Name})
		t := &Table{Fold: "What " + v.Name + " counted, by workload", Caption: Text("What " + format.Code(v.Name) + " counted, by workload.")}
		t.column("Counted")
		for _, l := range loads {
			load, parameters, _ := strings.Cut(l, "/") // in two lines
			if parameters != "" {
				load += "` `/" + parameters
			}
			t.figures("`" + load + "`")
		}
		for _, w := range whats {
			row := Row{Variant: v.Name, Cells: plain(literal(w.name))}
			for _, l := range loads {
				row.Cells = append(row.Cells, Cell{Text: cmp.Or(w.cells[l], "–")})
			}
			t.Rows = append(t.Rows, row)
		}
		t.Command = m.commandOf(r, "")
		tables = append(tables, t)
	}
	if found {
		s.add(meanings)
		s.add(tables...)
		s.say(Text(fmt.Sprintf("How to read these, by example: `docs/measuring.md`, “Why: -explain”. What a transfer costs on this machine is the row %s of the yardsticks.", format.Code(result.PingPong))))
	}
	return found
}

// trace is the recorded workload.
func (m *model) trace() *Section {
	s := &Section{ID: "trace", Title: "The recorded PostgreSQL workload"}
	s.say("The log of a real PostgreSQL server, its sessions replayed on every design, spread over the threads, as fast as possible unless it says otherwise: transactions at several isolation levels, savepoints, a long reader.")
	s.add(m.figures("trace")...)
	for _, r := range m.broadest {
		rows := slices.DeleteFunc(r.Measured(), func(row *result.Row) bool { return !isTrace(row) })
		if len(rows) == 0 {
			continue
		}
		t := &Table{Caption: "Replay of the trace. A ratio is to `rwmutex` under the same conditions, of neighbouring slices, with its interval of " + Text(stats.Percent(stats.DefaultConfidence)) + "."}
		t.column("Trace", "Mode")
		t.figures("Threads")
		t.column("Design")
		t.figures("ns per transaction", "±", "÷ rwmutex", "Horizon lag, median", "Serializable refused", "Too old")
		doubtful := false
		for i, row := range rows {
			f := r.Figures(row)
			ratio := "–"
			if f.Ratio.N > 0 && row.Variant != result.Baseline {
				ratio = fmt.Sprintf("%s [%s, %s]", times(f.Ratio.Median), digits(f.Ratio.Lo), digits(f.Ratio.Hi))
			}
			value := func(name string) Text {
				if x, ok := row.Metric(name); ok {
					return counted(x)
				}
				return "–"
			}
			cells := plain(Text(format.Code(row.FullName())), Text(row.Mode()), Text(fmt.Sprint(row.Threads)), Text(format.Code(row.Variant)),
				Text(digits(f.NsPerOp.Median)), Text(percent(f.NsPerOp.Spread())), Text(ratio), value("horizon-lag-median-xids"), value("serializable-refused-txns"), value("answers-too-old"))
			if f.Doubtful() || f.NeverTogether() {
				doubtful = true
				cells[3].Text += " *"
				for k := 4; k < 7; k++ {
					cells[k].Mark = Doubtful
				}
			}
			group := i == 0 || rows[i-1].Threads != row.Threads || rows[i-1].Mode() != row.Mode()
			t.Rows = append(t.Rows, Row{Variant: row.Variant, Group: group, Cells: cells})
		}
		if doubtful {
			t.Notes = append(t.Notes, "* in doubt: half of the slices or more were disturbed, or their threads may never have run at the same time.")
		}
		t.Command = m.commandOf(r, "")
		s.add(t)
		s.say("That the outcomes are the same on every design and on the specification is a test: `go test -run TestTraceAgreement ./variants`.")
		return s
	}
	s.note("Not measured: `xbench run -workload pgbench-mixed` replays the built-in trace; `xbench import pg-csvlog FILE` makes one of your own server.")
	return s
}

// reproduce is how to get all this again.
func (m *model) reproduce() *Section {
	s := &Section{ID: "reproduce", Title: "How to reproduce this"}
	s.say("Beside every figure and table stands the command that makes it again. All of them, once:")
	t := &Table{Caption: "Commands. `go run ./cmd/xbench` in a clone of the repository is `xbench` here."}
	t.column("Command", "Makes")
	seen := map[string]bool{}
	for _, f := range m.files {
		c := f.line()
		if seen[c] {
			continue
		}
		seen[c] = true
		t.Rows = append(t.Rows, Row{Cells: plain(Text(format.Code(c)), Text(f.makes()))})
	}
	t.Rows = append(t.Rows,
		Row{Cells: plain("`xbench report`", "this page, of the newest file of each kind")},
		Row{Cells: plain("`xbench compare A B`", "the comparison of two designs, row by row, in the newest run")},
		Row{Cells: plain("`xbench env -check`", "whether this machine is fit for measuring")},
	)
	s.add(t)
	return s
}

// makes says what the file has.
func (f File) makes() string {
	switch {
	case f.Evidence != nil:
		return map[string]string{
			evidence.KindExplore: "what was explored", evidence.KindMistakes: "the smallest interleaving that shows each of some mistakes", evidence.KindMutants: "which layer kills which mutant", evidence.KindCheck: "what was recorded and judged",
			evidence.KindIsolation: "anomalies at each isolation level", evidence.KindSelfTest: "how often the regression gate is right",
		}[f.Evidence.Kind]
	case judged(f.Run):
		return "what each operation costs"
	default:
		n := 0
		for i := range f.Run.Rows {
			if f.Run.Rows[i].Variant != result.Reference {
				n++
			}
		}
		return count(n, "row", "rows") + " of figures, seed " + fmt.Sprint(f.Run.Seed)
	}
}

// glossary explains what this project calls things.
func (m *model) glossary() *Section {
	s := &Section{ID: "glossary", Title: "Glossary"}
	s.add(Terms{
		{"xid", "A transaction's number, handed out by Begin."},
		{"Snapshot manager", "The part of a database that hands out xids, knows which transactions are unfinished, committed or rolled back, and tells each reader which of them it may see."},
		{"Snapshot", "The set of transactions whose effects a reader sees: those that had committed when it was taken, and its own."},
		{"Includes", "The question whether a snapshot has a transaction in it; a store asks it for each version that it meets."},
		{"Active", "Begun, and neither committed nor rolled back. Idle: active, and doing nothing, as a client that waits for a user."},
		{"Guard, retain", "A promise that a snapshot's answers stay available until it is released, as a long-running reader needs."},
		{"Horizon", "The xid below which no snapshot and no guard tells anything apart, so that old versions may go. Its lag is how many xids behind the newest it is."},
		{"Ordered", "A design hands out xids in real-time order if a Begin that starts after another has returned gets the larger one."},
		{"Slice", "One sample: what all threads did in a window of some milliseconds. Slices of the designs are interleaved, so that a disturbance hits all alike."},
		{"Pair", "Two slices of two designs that were measured next to one another. If nothing differs, which took longer is a fair coin; that makes the interval of the median ratio exact."},
		{"×r [lo, hi]", "A ratio of times, with the interval in which it lies with the confidence that is told beside it."},
		{"Contaminated", Text("Of a slice: other work took more than " + stats.Percent(result.Tolerated) + " of a CPU from its threads.")},
		{"Apart", "Of a slice: some thread had half of a CPU or less, so that the threads may have taken turns; then its figure says nothing about contention."},
		{"F1, L", "The yardsticks of the machine: an uncontended fetch-add with one thread; the transfer of a cache line between two CPUs."},
		{"Pinned", "Each thread stays on one CPU, as verified before and after each slice."},
		{"gc off, ballast", "The garbage collector does not run while a slice is measured; it runs, beside a live heap."},
		{"Push", "A reader of the epoch designs that asks about a transaction in progress moves that transaction's eventual number past its own."},
		{"Too old", "The answer to a snapshot that outlived what it needs; nothing ever guesses."},
		{"Mutant", "A mistake made on purpose, to see that the checks notice."},
	})
	return s
}
