package plot

import (
	"cmp"
	"slices"

	gonum "gonum.org/v1/plot"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Review is the kind of the slides for a design review. The title of each is an answer of the verdict.
const Review = "slide"

// reviewSlides has them in their order. One that lacks its data returns nil, and needs says what is missing then.
var reviewSlides = []struct {
	name, needs string
	draw        func(*drawing, *verdict.Verdict) *Chart
}{
	{"1-choice", "a choice between two variants", (*drawing).choiceSlide},
	{"2-threads", "a choice, and a microbenchmark of its two variants", (*drawing).threadsSlide},
	{"3-time", "a choice by the store stage, and its samples of a costless manager", (*drawing).splitSlide},
	{"4-padding", "the samples of epoch with and without padding", (*drawing).paddingSlide},
	{"5-latency", "a choice, and the endurance runs of its two variants", (*drawing).tailSlide},
}

// review draws the slides of a run with all stages, unless the user has named its workloads.
func (d *drawing) review() (charts []*Chart) {
	v := d.verdict()
	if v == nil || d.run.Facts.Named || !d.run.Scorecard {
		return nil
	}
	for _, s := range reviewSlides {
		if c := s.draw(d, v); c != nil {
			if c.beside != nil && c.beside.hasHollow() && !c.hasHollow() {
				c.caveat(hollowCaveat)
			}
			c.Name, c.review = Review+"-"+s.name, true
			charts = append(charts, c)
		}
	}
	return charts
}

// Lacking returns a sentence for each slide of a review that is not among the charts.
func Lacking(charts []*Chart) (sentences []string) {
	for _, s := range reviewSlides {
		if !slices.ContainsFunc(charts, func(c *Chart) bool { return c.Name == Review+"-"+s.name }) {
			sentences = append(sentences, "there is no "+Review+"-"+s.name+": the run or your selection lacks "+s.needs)
		}
	}
	return sentences
}

// standing returns the drawing without the variants that the short table folds, or that violated the contract.
func (d *drawing) standing(v *verdict.Verdict) *drawing {
	shown := verdict.Names(verdict.Only(v.Standings, func(l *verdict.Line) bool { return !l.Failed }))
	part := newDrawing(verdict.Showing(d.whole, shown))
	part.looks, part.run.Facts.Shown = d.looks, d.run.Facts.Shown // only the user's selection keeps a line from receding
	return part
}

// noteAbsent names the variants that a part of a slide lacks, among those of the short table and of the title.
func noteAbsent(slide, part *Chart, v *verdict.Verdict, where string) {
	absent := verdict.Only(v.Lines, func(l *verdict.Line) bool {
		quoted := part == slide && (l == v.Challenger || l.Variant == v.Baseline)
		return (quoted || slices.Contains(v.Standings, l)) && !l.Failed && !part.shows(l.Variant)
	})
	if len(absent) > 0 {
		slide.caveat("Not shown" + where + ": " + format.List(verdict.Names(absent), "and") + ".")
	}
}

func (d *drawing) choiceSlide(v *verdict.Verdict) *Chart {
	bars := d.scorecard()
	if bars == nil || v.Gain == nil {
		return nil
	}
	c := bars[0]
	c.bars, c.head = reviewBars, "Speed-up in the mean of the workloads"
	if curve := d.workCurve(); curve != nil {
		c.beside = curve[0]
		s := v.Values[0].Scope
		c.beside.head = "Speed-up on " + s.Cases[0].Workload + " with " + scorecard.Threads(s, "worker")
		c.caption[0] = "The axis of the added time is not to scale. " + c.caption[0]
		for i, l := range c.panels[0].lines { // both parts use the same colours
			c.panels[0].lines[i].grey = l.grey && !slices.Contains(c.beside.Series(), l.name)
		}
		noteAbsent(c, c.beside, v, " in the curve")
	}
	return c
}

func (d *drawing) threadsSlide(v *verdict.Verdict) *Chart {
	if v.Alone == nil {
		return nil
	}
	d, row := d.standing(v), v.Alone.Cases[0]
	rows := verdict.Only(d.rows(), func(r *measured.Row) bool { return r.FullName() == row.FullName() && r.Mode() == row.Mode() })
	if len(rows) == 0 {
		return nil
	}
	c := d.overThreads("threads", rows, func(r *measured.Row) string { return join(r.FullName(), r.Mode()) })
	c.title, c.head = scorecard.ThreadsTitle(v), "The manager alone"
	noteAbsent(c, c, v, "")
	if store := d.scaling(); store != nil {
		c.beside = store[0]
		c.beside.panels, c.beside.columns = c.beside.panels[:1], 1
		c.beside.head = "In the store: " + verdict.StoreCurve(d.run).Rows[0].Workload + ", unpinned"
	}
	return c
}

func (d *drawing) splitSlide(v *verdict.Verdict) *Chart {
	if v.Headroom == nil || v.Gain == nil {
		return nil
	}
	c := &Chart{
		title: scorecard.SplitTitle(v), subtitle: "CPUs divided by commits per second, on " + format.Plural(v.Scope.CPUs, "CPU") + "; lower is better",
		grouped: true, stacked: true, bars: reviewBars, figure: figure{text: duration, name: "time per commit", fixed: true, order: -1},
	}
	for _, l := range v.Standings {
		if s := l.Split; s != nil {
			for i, ns := range []float64{s.Store, s.Manager, s.Waiting} {
				c.dot("", splitParts[i], l.Variant, d.looks[l.Variant], single(ns, l.Speedup.Unreliable, ""))
			}
		}
	}
	d.caption(c, scorecard.Caption(v)+" The store's work is a commit on an unsafe manager that costs almost nothing. "+
		"The manager's CPU time includes spinning, and the work that it causes in the store and the Go runtime. "+
		"Waiting is the further time in which the CPUs do not run the store.")
	if spoiled := verdict.Only(v.Standings, func(l *verdict.Line) bool { return l.Split != nil && l.Speedup.Unreliable }); len(spoiled) > 0 {
		c.caveat("Unreliable: " + format.List(verdict.Names(spoiled), "and") + ".") // a hollow bar means waiting here
	}
	if !v.KnowsWaiting {
		c.caveat("This system reports no CPU time, so waiting counts as the manager's.")
	}
	noteAbsent(c, c, v, "")
	return sole(c.dotted("part"))
}

var splitParts = []string{"the store's own work", "the manager's CPU time", "waiting"}

func (d *drawing) paddingSlide(v *verdict.Verdict) *Chart {
	if v.Padding == nil || verdict.Hidden(d.run, v.Padding.Of) {
		return nil
	}
	const counted = "million writes per second"
	c := &Chart{
		title: scorecard.PaddingTitle(v), subtitle: counted + " with " + v.Padding.Of + " (" + v.Padding.Cases[0].Mode() + "); higher is better",
		grouped: true, bars: reviewBars, figure: figure{text: plain, name: counted, fixed: true, order: 1},
	}
	r := verdict.PaddingCases(v.Run)
	for _, row := range r.Measured() {
		const mega = 1e6
		x, name := row.Rate(), map[bool]string{true: "padded", false: "unpadded"}[row.Variant == v.Padding.Of]
		threads := format.Plural(row.Threads, "thread")
		c.dot(threads, "million per second", name, d.looks[v.Padding.Of], point{y: x.Median / mega, lo: x.Lo / mega, hi: x.Hi / mega, hollow: r.Unreliable(row)})
		c.line(threads, name, look{}).grey = row.Variant != v.Padding.Of
	}
	d.caption(c, medianOf(v.Padding.N, v.Padding.N, "samples")+" The title has the median of paired ratios. "+
		"Padding gives each cursor of the pool its own cache line. A busy session has its own cursor, so the store hardly gains.")
	return sole(c.dotted("figure"))
}

func (d *drawing) tailSlide(v *verdict.Verdict) *Chart {
	of, _ := scorecard.Endured(v)
	d = d.standing(v)
	c := d.tails()
	if of == nil || c == nil {
		return nil
	}
	c.title, c.head = scorecard.TailTitle(v), "Time of a transaction"
	c.beside = &Chart{head: "Peak heap, MiB", grouped: true, bars: reviewBars, figure: figure{text: plain, name: "MiB", fixed: true, order: -1}}
	for _, e := range d.run.Endurance {
		c.beside.dot("", "peak heap, MiB", e.Variant, d.looks[e.Variant], single(float64(e.PeakHeap)/(1<<20), false, ""))
	}
	c.beside.dotted("figure")
	noteAbsent(c, c, v, "")
	return c
}

// tails draws the latency of the endurance runs by percentile, up to the slowest transaction. It may return nil.
func (d *drawing) tails() *Chart {
	c := &Chart{
		Name: "endurance-latency", title: "Latency of transactions", xLabel: "percentile", yLabel: "latency", xLog: true,
		figure: figure{text: duration, name: "latency", log: true, order: -1},
	}
	var all []distribution
	for _, e := range d.run.Endurance {
		c.subtitle = format.Plural(e.Goroutines, "goroutine") + " on " + format.Plural(d.run.Procs(), "CPU") +
			". One that never waits for a lock runs until it is preempted, and then waits for all others. Its open transaction holds the heap."
		all = append(all, distribution{"", e.Variant, e.Latency, false})
	}
	told := d.distributions(c, all)
	if len(c.panels) == 0 {
		return nil
	}
	_, top, _, _ := c.dataRange()
	end, percentile := 10*top, c.xText
	for _, l := range all {
		if pt := single(max(l.Max, 1), false, ""); c.shows(l.variant) {
			pt.x = end
			line := c.line("", l.variant, look{})
			line.points, line.minor = append(line.points, pt), d.recedes(l.variant)
		}
	}
	for i, t := range c.xTicks { // the title of the slide quotes p99.9
		c.xTicks[i].Label = map[float64]string{nines(0.5): "50", nines(0.99): "99", nines(0.999): "99.9", nines(0.99999): "99.999"}[t.Value]
	}
	c.xTicks = append(c.xTicks, gonum.Tick{Value: end, Label: "max"})
	c.xText = func(x float64) string { return cmp.Or(map[float64]string{end: "100 %"}[x], percentile(x)) }
	d.caption(c, "Every transaction of one run for each variant; lower is better."+told)
	return c
}

func sole(charts []*Chart) *Chart {
	if len(charts) == 0 {
		return nil
	}
	return charts[0]
}
