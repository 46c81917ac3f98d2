package plot

import (
	"slices"

	"xidlab/internal/measured"
)

// A Kind is a type of plot.
type Kind struct {
	Name  string
	Shows string // a one-line description
	draw  func(d *drawing) []*Chart
}

// Kinds returns all kinds, in the order in which [Charts] draws them.
func Kinds() []Kind {
	return []Kind{
		{Review, "the five slides of a default run, from slide-1-choice to slide-5-latency", (*drawing).review},
		{"throughput", "throughput against threads", each((*drawing).throughput)},
		{"cost", "time per op against open transactions", each((*drawing).cost)},
		{"latency", "latency of manager calls by percentile", each((*drawing).latency)},
		{"response", "response time of requests against the percentile", each((*drawing).response)},
		{"trace", "a replayed trace: its transactions per second against threads", each((*drawing).trace)},
		{"why", "event counters from a run with -explain, such as pushes and retries", each((*drawing).why)},
		{"horizon", "horizon lag in transactions", (*drawing).horizon},
		{"memory", "bytes and allocations per op, retained memory, Go GC overhead", (*drawing).memory},
		{"corun", "CPU share of the threads, which reveals external load", (*drawing).corun},
		{"costs", "costs as multiples of their performance targets, from a run with -costs", (*drawing).costs},
		{"overview", "speed-up of every variant over the baseline on every workload", (*drawing).overview},
		{"scaling", "throughput in the store against workers, on three CPUs or more", (*drawing).scaling},
		{"store", "speed-up on each workload of the store stage", (*drawing).store},
		{"length", "speed-up in the store against the operations in a transaction", (*drawing).length},
		{"sweep", "throughput and speed-up against a parameter, such as sweep-shards", (*drawing).sweep},
		{"reader", "memory, old versions and throughput beside a reader that stays open", (*drawing).reader},
		{"endurance", "heap, throughput and horizon lag against time, and latency by percentile", (*drawing).endurance},
		{"scorecard", "the speed-up over the baseline that decides the ranking; fits a slide", (*drawing).scorecard},
	}
}

// each draws a picture for each workload.
func each(draw func(d *drawing, workload string, rows []*measured.Row) *Chart) func(d *drawing) []*Chart {
	return func(d *drawing) (charts []*Chart) {
		for _, w := range d.workloads {
			if c := draw(d, w.name, w.rows); c != nil {
				c.Workload = w.name
				charts = append(charts, c)
			}
		}
		return charts
	}
}

// Select returns the named charts in their original order, or all charts if no names are given. A
// name identifies a kind, a chart, or a chart's [Chart.Twin]. Select returns an error if there is
// no data for a name, or if a name is unknown; in the second case the error lists the kinds.
func Select(charts []*Chart, names ...string) (list []*Chart, err error) {
	if len(names) == 0 {
		return charts, nil
	}
	used := map[string]bool{}
	for _, c := range charts {
		scaled := slices.Contains(names, c.Name+"-log") || slices.Contains(names, c.Name+"-linear")
		if scaled && c.namedAsLinear { // the spread of the data must not change the name of a file
			linear := *c
			linear.figure.log, c = false, &linear
		}
		wanted, scale := false, "-linear"
		if c.figure.log {
			scale = "-log"
		}
		for _, name := range names {
			if name == c.Kind || name == c.Name || name == c.Name+scale || c.Kind == "cost" && name == "sweep-"+active {
				wanted, used[name] = true, true
			}
		}
		if wanted {
			list = append(list, c)
		}
		if name := c.Name + "-log"; c.toLog != nil && slices.Contains(names, name) {
			t := *c
			t.bars, t.figure.log = nil, true
			c.toLog(&t)
			list, used[name] = append(list, &t), true
		}
		if t := c.Twin(); t != nil && slices.Contains(names, t.Name) {
			list, used[t.Name] = append(list, t), true
		}
	}
	for _, name := range names {
		if !used[name] {
			return nil, missing(charts, name)
		}
	}
	return list, nil
}
