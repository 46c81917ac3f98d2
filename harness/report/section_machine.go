package report

import (
	"fmt"
	"path/filepath"
	"strings"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// machine is the machine, and how far its figures may be believed.
func (m *model) machine() *Section {
	s := &Section{ID: "machine", Title: "Machine, and how far to trust it"}
	e := measured(m.files).origin().Env
	s.say(Text("Machine " + format.Code(e.Fingerprint()) + ". Absolute figures hold for this fingerprint only. This report argues from ratios; those with several threads depend on what the transfer of a cache line costs here, too."))
	var unknown []string
	t := &Table{Caption: "The machine, as its kernel tells."}
	t.column("Property", "Value")
	for _, p := range [][2]string{
		{"processor", e.CPU}, {"CPUs online; ours", e.Online + "; " + e.Allowed}, {"SMT", e.SMT}, {"NUMA nodes", fmt.Sprint(e.Nodes)},
		{"caches", e.Caches}, {"hypervisor", e.Hypervisor}, {"frequency governor", e.Governor}, {"turbo", e.Turbo}, {"CPU quota", e.Quota},
		{"kernel", e.OS + "/" + e.Arch + " " + e.Kernel}, {"mitigations", e.Mitigations}, {"Go", e.Go + ", GOMAXPROCS " + fmt.Sprint(e.GOMAXPROCS)},
		{"clock", e.Clock + " (kernel: " + e.ClockSource + ")"},
	} {
		cell := Cell{Text: literal(p[1])}
		if p[1] == "unknown" || p[1] == "-1" || p[1] == "0" && p[0] == "NUMA nodes" {
			unknown = append(unknown, p[0])
			cell = Cell{Text("unknown"), Doubtful}
		}
		t.Rows = append(t.Rows, Row{Cells: append(plain(Text(p[0])), cell)})
	}
	t.Command = &Command{Text: "xbench env", Makes: "the machine now"}
	s.add(t)
	m.caveats(s, e, unknown)
	m.listFiles(s)
	m.disturbances(s)
	return s
}

// caveats are what cannot be known, or concluded.
func (m *model) caveats(s *Section, e result.Env, unknown []string) {
	var items []Text
	if len(unknown) > 0 {
		items = append(items, Text("The system does not tell: "+and(unknown)+". Unknown is not the same as good; `xbench env -check` says what to do about each."))
	}
	if e.Hypervisor != "none" {
		items = append(items, Text("It is a virtual machine ("+string(literal(e.Hypervisor))+"): other guests share caches and memory bandwidth, which nothing here can see; what they take of a CPU shows as steal only if the hypervisor says so."))
	}
	if n := e.CPUs(); n <= 1 {
		items = append(items, "There is one CPU: nothing here is a figure of contention.")
	} else {
		items = append(items, Text(fmt.Sprintf("It has %s: what happens with more is not measured, and no curve is drawn beyond.", count(n, "CPU", "CPUs"))))
	}
	for _, f := range m.files {
		if f.Run == nil {
			if there := f.origin().Env.Fingerprint(); there != e.Fingerprint() {
				items = append(items, Text(format.Code(base(f.Path))+" is of another machine, "+format.Code(there)+": what it found right or wrong holds here, too; how long it took, and how often it could tell, does not."))
			}
			continue
		}
		for _, w := range result.Warnings(f.Run) {
			items = append(items, Text(format.Code(base(f.Path))+": "+strings.ReplaceAll(w, "\n", " ")))
		}
		if f.Run.Partial {
			items = append(items, Text(format.Code(base(f.Path))+" is partial: it was interrupted before everything was measured; `xbench run -resume "+base(f.Path)+"` goes on with it."))
		}
		if f.Run.Xbench != m.files[0].origin().Xbench {
			items = append(items, Text(format.Code(base(f.Path))+" is of another version of xbench ("+string(literal(f.Run.Xbench))+") than the newest ("+string(literal(m.files[0].origin().Xbench))+"): it is shown, but no choice rests on it unless it is newest."))
		}
	}
	s.add(Heading{"caveats", "What cannot be known"}, List{items})
}

// listFiles lists what the report is made from.
func (m *model) listFiles(s *Section) {
	t := &Table{Caption: "The files of this report, newest first, and how each was made."}
	t.column("File", "Made by", "Started")
	t.figures("Took")
	t.column("xbench", "Complete")
	for _, f := range m.files {
		took, complete := "–", Cell{Text: "yes"}
		if d := f.origin().Finished.Sub(f.origin().Started); d > 0 {
			took = d.Round(1e9).String()
		}
		if f.origin().Partial {
			complete = Cell{"no", Doubtful}
		}
		t.Rows = append(t.Rows, Row{Cells: append(plain(Text(format.Code(base(f.Path))), Text(format.Code(f.line())), Text(moment(f.origin().Started)), Text(took), literal(f.origin().Xbench)), complete)})
	}
	s.add(Heading{"files", "Files"}, t)
}

// disturbances say how much of each run other work disturbed.
func (m *model) disturbances(s *Section) {
	t := &Table{Caption: Text("What other work disturbed. A slice is contaminated if its workers lost over " + stats.Percent(result.Tolerated) + " of a CPU, and apart if its threads may never have run at the same time; a row is in doubt if half of its slices are one or the other.")}
	t.column("Run")
	t.figures("Slices", "Contaminated", "Apart", "Rows", "In doubt")
	for _, f := range m.files {
		if f.Run == nil {
			continue
		}
		slices, contaminated, apart, rows, doubtful := 0, 0, 0, 0, 0
		for i := range f.Run.Rows {
			row := &f.Run.Rows[i]
			if len(row.Slices) == 0 {
				continue
			}
			fig := f.Run.Figures(row)
			rows++
			slices += len(row.Slices)
			contaminated += fig.Contaminated
			apart += fig.Apart
			if fig.Doubtful() || fig.NeverTogether() {
				doubtful++
			}
		}
		if rows == 0 {
			continue
		}
		t.Rows = append(t.Rows, Row{Cells: []Cell{
			{Text: Text(format.Code(base(f.Path)))}, {Text: Text(fmt.Sprint(slices))},
			share(contaminated, slices), share(apart, slices),
			{Text: Text(fmt.Sprint(rows))}, share(doubtful, rows),
		}})
	}
	if len(t.Rows) > 0 {
		s.add(Heading{"disturbed", "Disturbed slices"}, t)
	}
}

// share writes a part of a whole, marked if it is half or more.
func share(n, of int) Cell {
	c := Cell{Text: Text(fmt.Sprintf("%d (%s)", n, percent(float64(n)/float64(of))))}
	if 2*n >= of {
		c.Mark = Doubtful
	}
	return c
}

func base(path string) string { return filepath.Base(path) }
