package plot

import (
	"cmp"
	"maps"
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
)

// sweep draws the throughput and the speed-ups against each parameter that has several values. The kind cost
// has the parameter active, and the kind length has the speed-ups against ops.
func (d *drawing) sweep() (charts []*Chart) {
	drawn := []string{active}
	if d.run.Scorecard {
		drawn = append(drawn, "oldest") // the user did not ask for these two workloads
	}
	for _, w := range d.sweeps() {
		if slices.Contains(drawn, w.Key) {
			continue
		}
		drawn = append(drawn, w.Key)
		name := "sweep-" + fileName(w.Key)
		charts = append(charts, d.sweepRates(w.Key, name)...)
		if w.Key != "ops" || w.OfVariant {
			charts = append(charts, d.sweepSpeedups(w.Key, name, w.Key, "throughput ratio")...)
		}
	}
	return append(charts, d.workCurve()...)
}

func (d *drawing) length() []*Chart {
	return d.sweepSpeedups("ops", "length", "transaction length", "throughput ratio in the store")
}

func (d *drawing) sweepsOf(key string) []verdict.Sweep {
	return slices.DeleteFunc(slices.Clone(d.sweeps()), func(w verdict.Sweep) bool { return w.Key != key })
}

func (d *drawing) sweepRates(key, name string) []*Chart {
	sweeps := d.sweepsOf(key)
	counted := unit(sweeps[0].Row)
	if slices.ContainsFunc(sweeps, func(w verdict.Sweep) bool { return unit(w.Row) != counted }) {
		counted = "op"
	}
	counted = "million " + counted + "s per second"
	c := &Chart{
		Name: name, title: "Throughput by " + key, subtitle: counted + "; higher is better",
		yLabel: "million per second", figure: figure{text: plain, name: counted, order: 1},
	}
	var peaks []float64
	for _, w := range sweeps {
		byRate := func(a, b verdict.Point) int { return cmp.Compare(a.Rate.Median, b.Rate.Median) }
		peaks = append(peaks, slices.MaxFunc(w.Points, byRate).Rate.Median)
	}
	c.figure.log = slices.Max(peaks) > 5*slices.Min(peaks) // the panels share their axis
	return d.fillSweeps(c, sweeps, "samples", func(p verdict.Point) (point, int) {
		const mega = 1e6
		x := p.Rate
		return point{y: x.Median / mega, lo: x.Lo / mega, hi: x.Hi / mega, hollow: p.Unreliable}, x.N
	})
}

// sweepSpeedups compares each variant with the choice's best rival in one chart, and with the baseline in another.
func (d *drawing) sweepSpeedups(key, name, by, subtitle string) []*Chart {
	sweeps := d.sweepsOf(key)
	if len(sweeps) == 0 {
		return nil
	}
	chart := func(suffix, over string, speedup func(verdict.Point) (*verdict.Figure, string)) []*Chart {
		c := &Chart{
			Name: name + suffix, title: "Speed-up over " + over + " by " + by, subtitle: subtitle + "; higher is better",
			yLabel: "speed-up", figure: speedups(over),
		}
		c.figure.name = c.yLabel
		return d.fillSweeps(c, sweeps, "paired samples", func(p verdict.Point) (point, int) {
			x, other := speedup(p)
			if other == p.Variant && (!sweeps[0].OfVariant || p.Value == "") { // the rule at 1 stands for it
				x = nil
			}
			return speedupPoint(x)
		})
	}
	baseline := sweeps[0].Baseline
	label := baseline
	for _, p := range sweeps[0].Points {
		if sweeps[0].OfVariant && p.Variant == baseline && p.Value != "" {
			label = p.Line + "/" + key + "=" + p.Value // with its default, to tell it from its line
		}
	}
	charts := chart("-baseline", label, func(p verdict.Point) (*verdict.Figure, string) {
		return p.OverBaseline, baseline
	})
	if sweeps[0].OfVariant { // the best rival of the other designs would not follow the axis
		return charts
	}
	rivals := chart("-rival", sweeps[0].Points[0].Rival, func(p verdict.Point) (*verdict.Figure, string) {
		return p.OverRival, p.Rival
	})
	return append(rivals, charts...)
}

// fillSweeps gives c a panel for each sweep. at returns a point without its x, and the number of its samples.
func (d *drawing) fillSweeps(c *Chart, sweeps []verdict.Sweep, samples string,
	at func(verdict.Point) (point, int)) []*Chart {
	x, looks := newValueAxis(sweeps), d.lineLooks(sweeps)
	var counts []int
	level, threads := "", 0
	for _, w := range sweeps {
		title := sweepTitle(w, sweeps)
		threads = max(threads, min(w.Row.Threads, d.run.Procs()))
		for _, p := range w.Points {
			pt, n := at(p)
			if n == 0 {
				continue
			}
			values := []string{p.Value}
			pt.lone = n == 1
			if counts = append(counts, n); p.Value == "" && !x.words {
				values, level = w.Values(), " A variant without the parameter was measured once, and is drawn at every value."
			}
			if x.words {
				c.dot(title, c.figure.name, barName(w, p), looks[p.Line], pt)
				continue
			}
			l := c.line(title, p.Line, looks[p.Line])
			for _, value := range values {
				pt.x = x.places[slices.Index(x.values, value)]
				l.points = append(l.points, pt)
			}
		}
	}
	if len(counts) == 0 {
		return nil
	}
	if x.words { // a line would suggest values in between
		c.grouped, c.bars, c.figure.log, c.figure.fixed = true, largeBars, false, true
		c.toLog = func(t *Chart) { t.Name += "-log" }
		if len(c.panels) > 1 {
			c.bars = smallBars
		}
		d.caption(c, medianOf(slices.Min(counts), slices.Max(counts), samples)+conflicts(sweeps))
		return c.dotted("figure")
	}
	c.xLabel, c.xLog, c.keyed = cmp.Or(sweeps[0].About, sweeps[0].Key), x.log, true
	c.arrange()
	c.logIfSpread(threads)
	c.ticksAtPoints(func(place float64) string { return x.values[slices.Index(x.places, place)] })
	d.caption(c, medianOf(slices.Min(counts), slices.Max(counts), samples)+conflicts(sweeps)+level+x.note)
	if sweeps[0].Key == oltp.WorkKey && !sweeps[0].OfVariant {
		c.caveat(scorecard.CPULimit(verdict.BusyCPUs(d.run, threads)))
	}
	return []*Chart{c}
}

// barName names a point with its value.
func barName(w verdict.Sweep, p verdict.Point) string {
	if p.Value == "" {
		return p.Line
	}
	return p.Line + ", " + w.Key + "=" + p.Value
}

// lineLooks returns the looks of lines that may join several variants.
func (d *drawing) lineLooks(sweeps []verdict.Sweep) map[string]look {
	if !sweeps[0].OfVariant {
		return d.looks
	}
	var lines []string
	for _, v := range variantsOf(d.run) {
		if line, _ := parameter.Cut(v, sweeps[0].Key); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, w := range sweeps {
		for _, p := range w.Points {
			if !slices.Contains(lines, p.Line) { // that of a user's defaults
				lines = append(lines, p.Line)
			}
		}
	}
	if !d.page {
		return assignLooks(lines)
	}
	of := assignLooks(slices.Collect(maps.Keys(d.looks)), lines)
	maps.Copy(of, d.looks) // a page has one legend for all charts
	return of
}

func onStore(w verdict.Sweep) bool { return w.Row.Facts.Kind.OnStore() }

// sweepTitle has each parameter that any of the sweeps names, so that a default appears beside the other values.
func sweepTitle(w verdict.Sweep, all []verdict.Sweep) string {
	parts := []string{w.Row.Workload}
	for _, key := range parameter.Keys(w.Conditions) {
		names := func(other verdict.Sweep) bool { _, ok := other.Row.Param(key); return ok }
		if _, value := parameter.Cut(w.Conditions, key); key != workers && slices.ContainsFunc(all, names) {
			parts = append(parts, key+"="+value)
		}
	}
	threads := format.Plural(w.Row.Threads, "thread")
	if w.Key == workers && !w.OfVariant {
		threads = ""
	} else if onStore(w) {
		threads = format.Plural(w.Row.Threads, "worker")
	}
	return join(append(parts, threads, w.Row.Mode())...)
}

func conflicts(sweeps []verdict.Sweep) string {
	if !slices.ContainsFunc(sweeps, onStore) {
		return ""
	}
	w := slices.MaxFunc(sweeps, func(a, b verdict.Sweep) int { return cmp.Compare(a.Conflicts, b.Conflicts) })
	return " Only commits count. Up to " + format.Significant(w.Conflicts, 2) + " % of the transactions of " +
		w.Row.Workload + " end in a write conflict."
}
