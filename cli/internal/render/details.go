package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A group is the rows of a workload at its largest number of threads, in the first
// of its modes.
type group struct {
	name    string
	threads int
	mode    string
	rows    []*measured.Row
}

// largest returns a group for each workload, in order of appearance, and the names
// of all variants, likewise.
func largest(r *measured.Run) (groups []group, variants []string) {
	at := map[string]int{}
	for _, row := range r.Measured() {
		if row.Pinned && r.Unpinned {
			continue
		}
		name := row.FullName()
		k, ok := at[name]
		if !ok {
			k, at[name] = len(groups), len(groups)
			groups = append(groups, group{name: name, threads: row.Threads, mode: row.Mode()})
		}
		switch g := &groups[k]; {
		case row.Mode() != g.mode || row.Threads < g.threads:
		case row.Threads > g.threads:
			g.threads, g.rows = row.Threads, []*measured.Row{row}
		default:
			g.rows = append(g.rows, row)
		}
	}
	return groups, r.Variants()
}

// A sheet is what is told of a group, a line for each thing with a cell for each
// variant.
type sheet struct {
	group
	variants []string
	whats    []string // in order of appearance
	cells    map[string][]string
}

func newSheet(g group, variants []string) *sheet {
	return &sheet{group: g, variants: variants, cells: map[string][]string{}}
}

func (s *sheet) put(what, variant, cell string) {
	if s.cells[what] == nil {
		s.cells[what] = make([]string, len(s.variants))
		s.whats = append(s.whats, what)
	}
	s.cells[what][slices.Index(s.variants, variant)] = cell
}

// write writes the sheet if there is anything on it.
func (s *sheet) write(w io.Writer) {
	if len(s.whats) == 0 {
		return
	}
	fmt.Fprintf(w, "\n%s, threads %d, %s\n", s.name, s.threads, s.mode)
	s.table(w)
}

// table writes the cells, under the names of the variants.
func (s *sheet) table(w io.Writer) {
	fmt.Fprintf(w, "\t%s\n", strings.Join(s.variants, "\t"))
	for _, what := range s.whats {
		fmt.Fprintf(w, "  %s\t%s\n", what, strings.Join(s.cells[what], "\t"))
	}
}

// writeCollections writes what the garbage collector did in rows in which it ran,
// with the largest number of threads of each workload.
func writeCollections(out io.Writer, r *measured.Run) error {
	s := newSheet(group{}, r.Variants())
	most := map[string]int{}
	for i := range r.Rows {
		row := &r.Rows[i]
		most[row.FullName()] = max(most[row.FullName()], row.Threads)
	}
	for i := range r.Rows {
		row := &r.Rows[i]
		if row.GCCycles == 0 || row.Variant == measured.Reference || row.Threads < most[row.FullName()] {
			continue
		}
		wall := 0.0
		for _, slice := range row.Slices {
			wall += slice.Seconds
		}
		s.put(row.FullName()+", "+row.Mode(), row.Variant, fmt.Sprintf("%.3g %.3g%%", float64(row.GCCycles)/wall, 100*row.GCPause.Seconds()/wall))
	}
	if len(s.whats) == 0 {
		return nil
	}
	w := format.Columns(out)
	fmt.Fprintf(w, "\nGo GC, where it ran: cycles per second, and the share of time in stop-the-world pauses.\n")
	s.table(w)
	return w.Flush()
}

// writeDetails writes what the tables do not: the latencies of single calls, those
// in doubt marked, and what the runs have to say beside speed. What is 0 for all
// variants is left out.
func writeDetails(out io.Writer, r *measured.Run) error {
	w := format.Columns(out)
	groups, variants := largest(r)
	if len(groups) == 0 {
		return nil
	}
	doubtful := false
	longest := ""
	if slices.ContainsFunc(groups, func(g group) bool { return crowded(r, g.threads) }) {
		longest = "\n(the value after < is the maximum; all calls are timed if threads outnumber CPUs)"
	}
	fmt.Fprintf(w, "\nLatencies of single calls (sampled) as p50, p99, p99.9 in ns%s, and metrics.\n", longest)
	for _, g := range groups {
		s := newSheet(g, variants)
		for _, row := range g.rows {
			mark := ""
			if row.DoubtfulLatencies() {
				mark, doubtful = " *", true
			}
			for _, l := range row.Latencies {
				cell := quantiles(l)
				if crowded(r, row.Threads) {
					cell += fmt.Sprintf(" < %.0f", l.Max)
				}
				s.put(l.Op, row.Variant, cell+mark)
			}
			for _, m := range row.Metrics {
				if m.Value != 0 {
					s.put(m.Name, row.Variant, fmt.Sprintf("%.4g", m.Value))
				}
			}
		}
		s.write(w)
	}
	if doubtful {
		fmt.Fprintf(w, "\n* These latencies are unreliable: their only sample was affected by external load.\n")
	}
	return w.Flush()
}

// crowded reports whether so many threads take turns. Then the tail of latencies
// matters: who waits for one that has no CPU waits for a turn of others.
func crowded(r *measured.Run, threads int) bool { return threads > r.Procs() }

// quantiles writes those that the sample was large enough for.
func quantiles(l measured.Latency) string {
	var parts []string
	for _, q := range []float64{.5, .99, .999} {
		if ns, ok := l.At(q); ok {
			if ns < 1 { // too short to tell, see [workload.Sampler.Record]
				parts = append(parts, "<1")
				continue
			}
			parts = append(parts, fmt.Sprintf("%.0f", ns))
		}
	}
	return strings.Join(parts, " ")
}

// Run writes all tables of a run.
func Run(out io.Writer, r *measured.Run) error {
	return cmp.Or(result.WriteTables(out, r), Scaling(out, r), writeDetails(out, r), writeCollections(out, r), Responses(out, r))
}
