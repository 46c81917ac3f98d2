package plot

import (
	"slices"
	"strconv"

	"xidlab/harness/verdict"
	"xidlab/internal/measured"
)

const (
	widestStep = 4  // the highest ratio of two thread counts that a line joins
	wideSpread = 20 // the ratio of two throughputs at which the lower one is illegible on a linear axis
	mostPanels = 8  // of a throughput plot with several modes
)

// scaling draws the store's throughput against its workers, with a panel for each workload. Like the scorecard, it
// leaves out the variants that violated the contract.
func (d *drawing) scaling() []*Chart {
	store := newDrawing(verdict.StoreCurve(d.run.Without(d.run.Failed())))
	store.looks = d.looks
	rows := store.rows()
	if len(most(rows)) == len(rows) { // one count makes no curve
		return nil
	}
	c := store.overThreads(workers, rows, func(row *measured.Row) string {
		return join(row.Workload, params(row, ""), row.Mode())
	})
	c.Name, c.title = "scaling", "Scaling in the store"
	c.caption[0] += " The curves show trends; the scorecard says which differences are significant."
	return []*Chart{c}
}

// rates draws one workload, with a panel for each mode and parameters. If these are too many, it draws one mode.
func (d *drawing) rates(name, title string, rows []*measured.Row) *Chart {
	condition := func(row *measured.Row) string { return join(params(row, ""), row.Mode()) }
	panels, shown := map[string]bool{}, rows
	for _, row := range rows {
		panels[condition(row)] = true
	}
	if len(panels) > mostPanels && !d.page {
		shown, _ = d.inOneMode(rows)
	}
	c := d.overThreads("threads", shown, condition)
	c.Name, c.title = name, title
	if len(shown) < len(rows) {
		c.caption[0] += " xbench plot -mode draws the other modes."
	}
	return c
}

// overThreads returns an unnamed chart of throughput. Its axis calls the threads by the noun.
func (d *drawing) overThreads(noun string, rows []*measured.Row, condition func(*measured.Row) string) *Chart {
	counted := "million " + unit(rows[0]) + "s per second"
	c := &Chart{
		subtitle: counted + ", all " + noun + " together; higher is better",
		xLabel:   noun,
		yLabel:   "million per second",
		figure:   figure{text: plain, name: counted, order: 1},
	}
	d.fill(c, rows, condition, func(row *measured.Row, f measured.Figures) point {
		const mega = 1e6
		return point{x: float64(row.Threads), y: f.Rate.Median / mega, lo: f.Rate.Lo / mega, hi: f.Rate.Hi / mega}
	})
	few, many, _, _ := c.dataRange()
	c.xLog = many/few > widestStep // so that the small counts are not crowded
	c.figure.log = d.page && many/few >= 16
	c.logIfSpread(int(many))
	c.ticksAtPoints(func(x float64) string { return strconv.Itoa(int(x)) })
	c.labelLastTick()
	c.breakLines()
	return c
}

// logIfSpread chooses a log scale if contention among four threads or more has spread the variants widely.
func (c *Chart) logIfSpread(threads int) {
	if _, _, low, high := c.dataRange(); !c.figure.log && threads >= 4 && low > 0 && high/low >= wideSpread {
		c.figure.log, c.figure.fixed, c.namedAsLinear = true, false, true
	}
}

// labelLastTick labels the highest count, if need be in place of the label before it.
func (c *Chart) labelLastTick() {
	for i, tick := range slices.Backward(c.xTicks) {
		if last := &c.xTicks[len(c.xTicks)-1]; tick.Label != "" {
			c.xTicks[i].Label = ""
			last.Label = c.xText(last.Value)
			return
		}
	}
}

// breakLines leaves a gap between distant thread counts, where a line could hide a peak.
func (c *Chart) breakLines() {
	broken := false
	for _, p := range c.panels {
		for _, l := range p.lines {
			for i, next := range l.points[1:] {
				if next.x > widestStep*l.points[i].x {
					l.points[i].apart, broken = true, true
				}
			}
		}
	}
	if broken {
		c.twoGroups = len(c.xTicks) == 2
		c.caption[0] += " No line joins counts that are more than fourfold apart."
	}
}
