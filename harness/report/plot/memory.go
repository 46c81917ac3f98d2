package plot

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
)

// memory draws what is allocated and kept, and what the garbage collector costs where
// it ran.
func (d *drawing) memory() (charts []*Chart) {
	charts = append(charts, d.counted("memory-bytes", "Memory allocated", "bytes allocated per op", "B", 0.01,
		func(row *measured.Row) (float64, bool) { return row.BytesPerOp, row.BytesPerOp != pin.Unknown })...)
	charts = append(charts, d.counted("memory-allocs", "Allocations", "allocations per op", "", 0.0001,
		func(row *measured.Row) (float64, bool) { return row.AllocsPerOp, row.AllocsPerOp != pin.Unknown })...)
	charts = append(charts, d.counted("memory-retained", "Memory retained", "live heap growth in bytes per op", "B", 0.01,
		func(row *measured.Row) (float64, bool) { return row.Metric("retained-B/op") })...)
	charts = append(charts, d.pauses()...)
	return append(charts, d.collected()...)
}

// counted draws what was counted, with the most threads: whoever disturbs the timing
// does not disturb it.
func (d *drawing) counted(name, title, what, unit string, floor float64, of func(*measured.Row) (float64, bool)) []*Chart {
	rows, mode := d.inOneMode(slices.DeleteFunc(d.rows(), func(row *measured.Row) bool {
		_, ok := of(row)
		return !ok
	}))
	rows = most(rows)
	if len(rows) == 0 {
		return nil
	}
	c := &Chart{
		Name:     name,
		title:    title,
		subtitle: what + "; lower is better (" + format.Plural(rows[0].Threads, "thread") + ", " + mode + ")",
		yLabel:   what,
		grouped:  true,
		figure:   figure{text: plain, name: what, log: true, fixed: true, order: -1, floor: floor},
		caption: []string{
			fmt.Sprintf("Over all samples. Values below %s are drawn as 0, and bars have a log scale.",
				strings.TrimSpace(plain(floor)+" "+unit)), d.machine(),
		},
	}
	some := false
	for _, row := range rows {
		if y, ok := of(row); ok {
			some = some || y >= floor
			c.dot("", row.FullName(), row.Variant, d.looks[row.Variant], single(y, false, ""))
		}
	}
	if !some {
		return nil // nothing to see
	}
	if len(c.categories) == 1 { // a table of one line would leave a slide empty
		caption := slices.Clone(c.caption)
		c.toLog = func(t *Chart) { t.figure.floor, t.caption = floor, caption }
		c.bars, c.figure.log, c.figure.floor = largeBars, false, 0
		c.caption[0] = "Over all samples of " + c.categories[0] + "."
	}
	return c.dotted("workload")
}

// pauses draws for how much of the time the garbage collector stopped everything, in
// the modes in which it ran.
func (d *drawing) pauses() []*Chart {
	c := &Chart{
		Name:     "memory-pauses",
		title:    "Go GC pauses",
		subtitle: "stop-the-world time in per mille of the measured time; lower is better",
		yLabel:   "per mille of the time",
		grouped:  true,
		figure:   figure{text: plain, name: "pauses in per mille of the time", log: true, fixed: true, order: -1, floor: 0.001},
		caption: []string{"Over all samples. Values below 0.001 are drawn as 0, and bars have a log scale.",
			d.machine()},
	}
	rows := slices.DeleteFunc(d.rows(), func(row *measured.Row) bool { return row.GCCycles <= 0 })
	for _, row := range most(rows) {
		seconds, ops := 0.0, int64(0)
		for _, s := range row.Slices {
			seconds += s.Seconds
			ops += s.Ops
		}
		note := fmt.Sprintf("%d cycles in %s %ss", row.GCCycles, plain(float64(ops)), unit(row))
		c.dot(join(format.Plural(row.Threads, "thread"), row.Mode()), row.FullName(), row.Variant, d.looks[row.Variant],
			single(1000*row.GCPause.Seconds()/seconds, false, note))
	}
	return c.dotted("workload")
}

// collected draws the time per op with the garbage collector running over that without.
func (d *drawing) collected() []*Chart {
	c := &Chart{
		Name:     "memory-collected",
		title:    "Go GC overhead",
		subtitle: "time per op with the Go GC on, relative to GC off; lower is better",
		yLabel:   "multiple of gc off",
		grouped:  true,
		figure:   figure{text: plain, name: "time per op as a multiple of gc off", log: true, order: -1, rules: []rule{{1, "no overhead"}}},
	}
	all := d.rows()
	named := map[string][]*measured.Row{}
	for _, row := range all {
		name := row.Name()
		named[name] = append(named[name], row)
	}
	for _, row := range most(all) {
		off := *row
		off.GC = "off"
		if row.GC == "off" {
			continue
		}
		for _, o := range named[off.Name()] {
			y := d.figures(row).NsPerOp.Median / d.figures(o).NsPerOp.Median
			c.dot(join(format.Plural(row.Threads, "thread"), row.Mode()), row.FullName(), row.Variant, d.looks[row.Variant],
				single(y, d.run.Unreliable(row) || d.run.Unreliable(o), ""))
		}
	}
	note := "Ratio of the medians. Bars start at 1, and have a log scale."
	d.caption(c, note)
	return c.dotted("workload")
}
