package plot

import (
	"cmp"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// reader draws the throughput and the old versions beside a reader that stays open. The throughput has the same
// workloads without that reader too, if the run has them.
func (d *drawing) reader() []*Chart {
	held := slices.DeleteFunc(d.rows(), func(row *measured.Row) bool {
		_, ok := row.Metric(oltp.RetainedVersions)
		return !ok
	})
	held, mode := d.inOneMode(held)
	mixes, threads := map[string]bool{}, map[string]int{}
	for _, row := range held {
		mix, _ := splitReader(row)
		mixes[mix], threads[mix] = true, max(threads[mix], row.Threads)
	}
	const perSecond, kept = "thousand commits per second", "thousand old versions"
	rates := &Chart{
		Name: "reader-throughput", title: "Throughput beside a long reader", yLabel: perSecond, grouped: true,
		subtitle: perSecond + "; higher is better",
		figure:   figure{text: plain, name: perSecond, order: 1},
	}
	versions := &Chart{
		Name: "reader-versions", title: "Versions that a long reader retains", yLabel: kept, grouped: true,
		subtitle: kept + " at the end of a sample; lower is better",
		figure:   figure{text: plain, name: kept, order: -1},
	}
	var capped []string
	for _, row := range d.rows() {
		mix, reader := splitReader(row)
		if !mixes[mix] || row.Threads != threads[mix] || row.Mode() != mode {
			continue
		}
		const kilo = 1e3
		panel, look := join(mix, format.Plural(row.Threads, "worker"), mode), d.looks[row.Variant]
		rate := d.figures(row).Rate
		rates.dot(panel, reader, row.Variant, look,
			point{y: rate.Median / kilo, lo: rate.Lo / kilo, hi: rate.Hi / kilo, hollow: d.run.Unreliable(row)})
		if n, ok := row.Metric(oltp.RetainedVersions); ok {
			versions.dot(panel, reader, row.Variant, look, single(n/kilo, false, ""))
		}
		if slices.ContainsFunc(row.Slices, isCapped) && !slices.Contains(capped, row.Variant) {
			capped = append(capped, row.Variant)
		}
	}
	heap := d.readerHeap()
	d.caption(rates, "Medians of the samples. A scanning reader competes with the workers for the CPUs.")
	d.caption(versions, "Medians of the samples. Without a list of its guards, a design keeps every version.")
	if len(capped) > 0 {
		for _, c := range append(heap, rates, versions) {
			c.caveat("The memory cap ended samples of " + format.List(capped, "and") + " early, which flatters them.")
		}
	}
	return slices.Concat(heap, rates.dotted("reader"), versions.dotted("reader"))
}

// readerHeap draws the memory of the short table, the smallest first.
func (d *drawing) readerHeap() []*Chart {
	v := d.verdict().Focus()
	if v == nil {
		return nil
	}
	mib := func(y float64) string { return plain(y) + " MiB" }
	c := &Chart{
		Name: "reader-heap", title: "Heap growth beside a long reader", subtitle: "lower is better",
		yLabel: "heap growth", grouped: true, bars: largeBars,
		figure: figure{text: mib, name: "heap growth", fixed: true, order: -1},
	}
	for _, s := range v.Standings {
		if s.Held == nil {
			continue
		}
		if growth, ok := s.Held.Metric(verdict.HeapGrowth); ok {
			mix, reader := splitReader(s.Held)
			d.addBar(c, s, single(growth, false, ""))
			c.subtitle = "lower is better (" + join(mix, reader, format.Plural(s.Held.Threads, "worker")) + ")"
		}
	}
	for _, p := range c.panels {
		slices.SortStableFunc(p.lines, func(a, b line) int { return cmp.Compare(a.points[0].y, b.points[0].y) })
	}
	d.caption(c, "Medians of the samples.")
	noteFailed(c, failedIn(v))
	return c.dotted("figure")
}

func isCapped(s measured.Slice) bool { return s.Capped }

// splitReader names the workload of a row without its reader and its defaults, and describes that reader.
func splitReader(row *measured.Row) (mix, reader string) {
	specs := verdict.WorkloadSpecs(row)
	values, _ := parameter.Parse(row.FullName(), specs)
	switch hold := parameter.Duration.Format(values["hold"]); {
	case values["hold"] == 0:
		reader = "no reader"
	case values["scan"] == 0:
		reader = "idle for " + hold
	default:
		reader = "scanning for " + hold
	}
	for _, s := range specs {
		if values[s.Key] == s.Default || s.Key == "hold" || s.Key == "scan" || s.Key == workers {
			delete(values, s.Key)
		}
	}
	return strings.ReplaceAll(values.Name(row.Workload, specs), "/", ", "), reader
}
