package report

import (
	"fmt"
	"slices"

	"xidlab/harness/result"
	"xidlab/internal/format"
)

// throughput is throughput against threads.
func (m *model) throughput() *Section {
	s := &Section{ID: "throughput", Title: "Throughput against threads"}
	s.say("All threads together; higher is better. A hollow point is one in doubt: other work disturbed half of its slices or more, or its threads may never have run at the same time.")
	if m.show(s, "Not measured: `xbench run` measures every workload with one thread up to all CPUs.", "throughput") {
		m.scaling(s)
	}
	return s
}

// scaling is the table of what more threads gain.
func (m *model) scaling(s *Section) {
	for _, r := range m.broadest {
		list := r.Scalings()
		if len(list) == 0 {
			continue
		}
		t := &Table{Caption: "Scaling: throughput as a multiple of that of one thread; where five numbers of threads or more were measured, the fit of the Universal Scalability Law (σ contention, κ coherency)."}
		t.column("Workload", "Mode")
		for _, v := range m.variantNames() {
			if slices.ContainsFunc(list, func(x result.Scaling) bool { return x.Variant == v }) {
				t.variant(v)
			}
		}
		doubtful := false
		for _, x := range list {
			cell := Cell{Text: Text(x.String())}
			if x.Doubtful {
				doubtful = true
				cell.Mark = Doubtful
			}
			t.put(plain(Text(format.Code(x.Workload)), Text(x.Mode)), x.Variant, cell)
		}
		if doubtful {
			t.Notes = append(t.Notes, "* in doubt, see above.")
		}
		t.Command = m.commandOf(r, "")
		s.add(t)
		return // the broadest that has any
	}
}

// active is cost against the number of idle active transactions.
func (m *model) active() *Section {
	s := &Section{ID: "active", Title: "Cost against active transactions"}
	s.say("What a snapshot costs beside transactions that are open and do nothing. A design that copies the set of active transactions pays for each of them at every snapshot. Lower is better; both axes are logarithmic.")
	m.show(s, "Not measured: `xbench run -workload txn-snapshot` varies the number of idle transactions.", "cost")
	return s
}

// latency is the distributions of single calls, and of requests.
func (m *model) latency() *Section {
	s := &Section{ID: "latency", Title: "Latencies"}
	s.say("Of single calls, one in many timed, with the most threads that had a CPU each; less the cost of reading the clock. The processor works on while the clock is read, and the clock has steps: calls of some nanoseconds seem shorter than they are, and do not add up to the cost of a transaction.")
	t := m.percentiles()
	charts := m.figures("latency")
	if t == nil && len(charts) == 0 {
		s.note("Not measured: `xbench run` times one call in many.")
	}
	s.add(charts...)
	if t != nil {
		s.add(t)
	}
	s.add(Heading{"response", "Response times of requests"})
	if m.show(s, "Not measured: `xbench run -rate 200k,2M` asks for requests at even intervals, as clients do, and counts from when each was due.", "response") {
		m.responses(s)
	}
	return s
}

// percentiles is the table of latencies, nil if there are none.
func (m *model) percentiles() *Table {
	t := &Table{Fold: "All percentiles of single calls", Caption: "Percentiles of single calls."}
	t.column("Workload", "Call", "Design")
	t.figures("Calls timed", "p50", "p90", "p99", "p99.9", "Longest")
	doubtful := false
	var from *result.Run
	for _, r := range m.broadest {
		for _, g := range groups(r) {
			ops := []string{}
			for _, row := range g.rows {
				for _, l := range row.Latencies {
					if !slices.Contains(ops, l.Op) {
						ops = append(ops, l.Op)
					}
				}
			}
			for k, op := range ops {
				first := true
				for _, row := range g.rows {
					for _, l := range row.Latencies {
						if l.Op != op || l.Count == 0 {
							continue
						}
						cells := plain(Text(format.Code(g.name)+" · "+threads(g.threads)), Text(op), Text(format.Code(row.Variant)), Text(thousands(float64(l.Count))))
						cells = append(cells, quantiles(l, row.DoubtfulLatencies(), .5, .9, .99, .999)...)
						if row.DoubtfulLatencies() {
							doubtful = true
							cells[2].Text += " *"
						}
						t.Rows = append(t.Rows, Row{Variant: row.Variant, Group: first && k == 0, Cells: cells})
						first = false
						from = r
					}
				}
			}
		}
		if from != nil {
			break // the broadest that has any
		}
	}
	if from == nil {
		return nil
	}
	if doubtful {
		t.Notes = append(t.Notes, "* Other work disturbed the slice that these were sampled in: they are in doubt.")
	}
	t.Notes = append(t.Notes, "–: fewer than ten of the calls that were timed lie beyond it, so it would say no more than the longest.")
	t.Command = m.commandOf(from, "")
	return t
}

// quantiles returns a cell for each quantile and one for the maximum.
func quantiles(l result.Latency, doubtful bool, qs ...float64) (cells []Cell) {
	mark := Plain
	if doubtful {
		mark = Doubtful
	}
	for _, q := range qs {
		c := Cell{"–", mark}
		if ns, ok := l.At(q); ok {
			c.Text = Text(nanoseconds(ns))
		}
		cells = append(cells, c)
	}
	return append(cells, Cell{Text(nanoseconds(l.Max)), mark})
}

// responses is the table of response times.
func (m *model) responses(s *Section) {
	t := &Table{Fold: "All response times", Caption: "Response times of requests. In a closed loop a thread asks for the next when the last has ended, and a stall counts once; at a rate, requests are due whether or not a thread is free, and it counts for each that it delayed."}
	t.column("Workload", "Design", "Asked")
	t.figures("Threads", "Requests", "p50", "p99", "p99.9", "Longest")
	doubtful := false
	var from *result.Run
	for _, r := range m.broadest {
		for i := range r.Rows {
			row := &r.Rows[i]
			for _, x := range row.Responses {
				cells := plain(Text(format.Code(row.FullName())), Text(format.Code(row.Variant)), Text(x.Loop()), Text(fmt.Sprint(row.Threads)), Text(thousands(float64(x.Requests))))
				cells = append(cells, quantiles(x.Latency, x.Doubtful() || x.Saturated(), .5, .99, .999)...)
				if x.Saturated() {
					cells[2].Text += " — more than it can do"
				}
				if x.Doubtful() {
					doubtful = true
					cells[1].Text += " *"
				}
				t.Rows = append(t.Rows, Row{Variant: row.Variant, Cells: cells})
				from = r
			}
		}
		if from != nil {
			break
		}
	}
	if from == nil {
		return
	}
	if doubtful {
		t.Notes = append(t.Notes, "* In doubt: all slices of it were disturbed, and a stall of the machine counts as one of the design.")
	}
	t.Command = m.commandOf(from, "")
	s.add(t)
}

// byVariant is a table with a row for each workload and a column for each variant, of
// the broadest run that has what cell looks for; nil if none has.
func (m *model) byVariant(caption Text, cell func(*result.Run, *result.Row) (Cell, bool)) *Table {
	for _, r := range m.broadest {
		t := &Table{Caption: caption}
		t.column("Workload")
		t.figures("Threads")
		t.variant(m.variantNames()...)
		for _, g := range groups(r) {
			for _, row := range g.rows {
				if c, ok := cell(r, row); ok {
					t.put(plain(Text(format.Code(g.name)), Text(fmt.Sprint(g.threads))), row.Variant, c)
				}
			}
		}
		if len(t.Rows) > 0 {
			t.Command = m.commandOf(r, "")
			return t
		}
	}
	return nil
}

// horizon is how far the horizon lags behind.
func (m *model) horizon() *Section {
	s := &Section{ID: "horizon", Title: "Horizon lag"}
	s.say("The horizon is the xid below which no snapshot distinguishes anything, so that a store may drop old versions. Its lag is how many xids behind the newest it is: the smaller, the sooner garbage goes. What holds it back is the oldest transaction, or guard, that is still there; what a design adds is what it rounds. It is counted in xids, not in time: while a thread that holds a guard waits for a CPU, a faster design begins more of them.")
	charts := m.figures("horizon")
	s.add(charts...)
	t := m.byVariant("Horizon lag, in xids: the mean over the times that it was asked for, median over slices (of a replayed trace the median).", func(_ *result.Run, row *result.Row) (Cell, bool) {
		for _, name := range []string{"horizon-lag-xids", "horizon-lag-median-xids"} {
			if x, ok := row.Metric(name); ok {
				return Cell{Text: Text(digits(x))}, true
			}
		}
		return Cell{}, false
	})
	switch {
	case t != nil:
		s.add(t)
	case len(charts) == 0:
		s.note("Not measured: `xbench run -workload retain,mixed` asks for the horizon.")
	}
	return s
}

// refused is which transactions were refused, and how many of them needlessly.
func (m *model) refused() *Section {
	s := &Section{ID: "refused", Title: "Refused transactions"}
	s.say("A serializable transaction is refused if its commit might leave no serial order, and has to be tried again. Some refusals are needless: there would be a serial order even if that transaction had committed. The rule is the same in every design; how often it strikes depends on what overlaps.")
	share := func(name string) func(*result.Run, *result.Row) (Cell, bool) {
		return func(_ *result.Run, row *result.Row) (Cell, bool) {
			x, ok := row.Metric(name)
			return Cell{Text: Text(digits(x) + " %")}, ok
		}
	}
	for _, x := range []struct {
		caption Text
		metric  string
	}{
		{"Refused while this was measured, of all that tried to commit.", "refused-percent"},
		{"Refused needlessly, of all transactions of a simulation with eight workers, which is the same on every machine.", "needless-percent"},
		{"The same by a simple rule, which refuses whoever has read what another then wrote, and has written what a third had read.", "pivot-rule-needless-percent"},
	} {
		if t := m.byVariant(x.caption, share(x.metric)); t != nil {
			s.add(t)
		}
	}
	if len(s.Blocks) == 1 {
		s.note("Not measured: `xbench run -workload ssi` commits serializable transactions on a store.")
	}
	return s
}

// memory is memory that is kept, and the collector's work.
func (m *model) memory() *Section {
	s := &Section{ID: "memory", Title: "Memory and the garbage collector"}
	charts := m.figures("memory")
	s.add(charts...)
	kept := m.byVariant("Live memory that an operation left behind, in bytes: growth of the heap over a slice, after a collection, by operations; median over slices. A slice is short: what a design gives back later, such as the newest part of a log, counts here, and does not add up.", func(_ *result.Run, row *result.Row) (Cell, bool) {
		x, ok := row.Metric("retained-B/op")
		return Cell{Text: Text(digits(x))}, ok
	})
	if kept != nil {
		s.add(kept)
	}
	gc := m.collections()
	if gc != nil {
		s.add(gc)
	} else {
		s.note("The collector was off in all slices, under a memory limit: `xbench run -gc ballast,100` measures with it.")
	}
	if kept == nil && len(charts) == 0 {
		s.note("What is kept was not measured: `xbench run` does.")
	}
	return s
}

// collections is what the collector did in rows in which it ran.
func (m *model) collections() *Table {
	for _, r := range m.broadest {
		t := &Table{Caption: "The collector, where it ran: cycles per second of a slice, and the share of the time that all threads stood still for it. What allocates nothing gives it nothing to do."}
		t.column("Workload", "Mode")
		t.figures("Threads")
		t.variant(m.variantNames()...)
		most := map[string]int{}
		for i := range r.Rows {
			most[r.Rows[i].FullName()] = max(most[r.Rows[i].FullName()], r.Rows[i].Threads)
		}
		for i := range r.Rows {
			row := &r.Rows[i]
			if row.GCCycles <= 0 || row.Variant == result.Reference || row.Threads < most[row.FullName()] {
				continue
			}
			wall := 0.0
			for _, slice := range row.Slices {
				wall += slice.Seconds
			}
			text := Text(digits(float64(row.GCCycles)/wall) + "/s, " + percent(row.GCPause.Seconds()/wall))
			t.put(plain(Text(format.Code(row.FullName())), Text(row.Mode()), Text(fmt.Sprint(row.Threads))), row.Variant, Cell{Text: text})
		}
		if len(t.Rows) > 0 {
			t.Command = m.commandOf(r, "")
			return t
		}
	}
	return nil
}

// corun is how much the threads really ran beside each other.
func (m *model) corun() *Section {
	s := &Section{ID: "corun", Title: "Did the threads run together?"}
	s.say("Contention is measured only while threads run at the same time. Each slice records the smallest share of a CPU that one of its threads got: at one half or less they may have taken turns.")
	charts := m.figures("corun")
	s.add(charts...)
	t := m.byVariant("The smallest share of a CPU that a thread got, median over slices; in brackets the slices that are contaminated or apart, of all.", func(_ *result.Run, row *result.Row) (Cell, bool) {
		var shares []float64
		bad := 0
		for _, x := range row.Slices {
			if c := x.Contamination.CoRun; c >= 0 {
				shares = append(shares, c)
			}
			if x.Contaminated() != "" || x.Apart() {
				bad++
			}
		}
		if len(shares) == 0 {
			return Cell{}, false
		}
		slices.Sort(shares)
		c := Cell{Text: Text(fmt.Sprintf("%s (%d/%d)", percent(shares[len(shares)/2]), bad, len(row.Slices)))}
		if 2*bad >= len(row.Slices) {
			c.Mark = Doubtful
		}
		return c, true
	})
	switch {
	case t != nil:
		s.add(t)
	case len(charts) == 0:
		s.note("Not known: the system does not tell, or nothing was measured. `xbench run` records it where the kernel does.")
	}
	return s
}
