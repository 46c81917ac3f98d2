package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	ranking "xidlab/harness/verdict"
	"xidlab/internal/format"
)

// scorecardVerbs are those about the scorecard and the endurance runs.
var scorecardVerbs = map[string]verb{
	"score":   {"score alone|trace|sessions|store VARIANT [over=VARIANT] [in=scorecard]: over the baseline or a variant", (*engine).score},
	"swept":   {"swept WORKLOAD/KEY=VALUE VARIANT [rate] [threads=2] [in=length]: speed-up or throughput in a sweep", (*engine).swept},
	"curve":   {"curve work=VALUE VARIANT [interval]: speed-up in the curve over work of the whole contest", (*engine).curve},
	"split":   {"split store|manager|waiting|headroom VARIANT [in=default]: a part of a commit's time, or the gain without the last two", (*engine).split},
	"endured": {"endured goroutines|length|rate|tail|max|heap|resting|stall|steady VARIANT [in=endurance]", (*engine).endured},
}

func (e *engine) card(step string) (*ranking.Verdict, *file, error) {
	f, err := e.store.runOf(step)
	if err != nil {
		return nil, nil, err
	}
	if f.card == nil && f.run.Scorecard {
		f.card = ranking.Decide(f.run)
	}
	if f.card == nil {
		return nil, nil, fmt.Errorf("%s has no scorecard: measure again", f.path)
	}
	return f.card, f, nil
}

// ofLine returns the figure that a call names, from those of its variant.
func (e *engine) ofLine(c *call, step string, figures func(*ranking.Verdict, *ranking.Line) map[string]value) (value, error) {
	if err := c.want("a figure", "a variant"); err != nil {
		return value{}, err
	}
	card, f, err := e.card(cmp.Or(c.opt("in"), step))
	if err != nil {
		return value{}, err
	}
	line := card.Line(c.args[1])
	if line == nil {
		return value{}, unknown("variant", c.args[1], f.run.Variants())
	}
	all := figures(card, line)
	v, ok := all[c.args[0]]
	if !ok {
		return value{}, unknown("figure", c.args[0], slices.Collect(maps.Keys(all)))
	}
	if v.from = []string{f.path}; f.run.Busy {
		v.doubt = "the machine was busy"
	}
	return v, nil
}

func (e *engine) score(c *call, s style) (value, error) {
	over := c.opt("over")
	return e.ofLine(c, "scorecard", func(card *ranking.Verdict, l *ranking.Line) map[string]value {
		all := map[string]value{}
		divisor := card.Line(cmp.Or(over, card.Baseline))
		if divisor == nil {
			return nil
		}
		for setting, own := range l.Columns {
			other := divisor.Columns[setting]
			if own == nil || other == nil {
				continue
			}
			ratio := own.Median / other.Median // as a reader gets it from the table
			v := numValue(ratio, s.number(ratio))
			if own.Unreliable || other.Unreliable {
				v.doubt = "threads often waited for a CPU"
			}
			all[setting] = v
		}
		return all
	})
}

func (e *engine) swept(c *call, s style) (value, error) {
	rate, threads := c.flag("rate"), cmp.Or(c.opt("threads"), "2")
	if err := c.want("a workload with the parameter that varies", "a variant"); err != nil {
		return value{}, err
	}
	f, err := e.store.runOf(cmp.Or(c.opt("in"), "length"))
	if err != nil {
		return value{}, err
	}
	for _, w := range ranking.Sweeps(f.run, ranking.Decide(f.run)) {
		for _, p := range w.Points {
			x := p.OverBaseline
			named := w.Row.Workload+"/"+w.Key+"="+p.Value == c.args[0] && strconv.Itoa(w.Row.Threads) == threads
			if named && p.Variant == c.args[1] && x != nil {
				v := numValue(x.Median, s.number(x.Median), f.path)
				if rate {
					v = numValue(p.Rate.Median, s.many(p.Rate.Median), f.path)
				}
				if x.Unreliable || f.run.Busy {
					v.doubt = "the machine was busy"
				}
				return v, nil
			}
		}
	}
	return value{}, fmt.Errorf("%s has no speed-up of %s on %s", f.path, c.args[1], c.args[0])
}

func (e *engine) curve(c *call, s style) (value, error) {
	interval, work := c.flag("interval"), c.opt("work")
	if err := c.want("a variant"); err != nil {
		return value{}, err
	}
	card, f, err := e.card("scorecard")
	if err != nil {
		return value{}, err
	}
	for _, part := range card.Values {
		if l := part.Line(c.args[0]); l != nil && l.Speedup != nil && part.Choice.At == "work="+work {
			x := l.Speedup
			v := numValue(x.Median, s.number(x.Median), f.path)
			if interval {
				v = textValue(s.number(x.Lo)+" to "+s.number(x.Hi), f.path)
			}
			if x.Unreliable || f.run.Busy {
				v.doubt = "the machine was busy"
			}
			return v, nil
		}
	}
	return value{}, fmt.Errorf("the curve of %s has no speed-up of %s at work=%s", f.path, c.args[0], work)
}

func (e *engine) split(c *call, s style) (value, error) {
	return e.ofLine(c, "default", func(_ *ranking.Verdict, l *ranking.Line) map[string]value {
		if l.Split == nil {
			return nil
		}
		part := func(ns float64) value { return numValue(ns, s.ns(ns)) }
		gain := 1 + (l.Split.Manager+l.Split.Waiting)/l.Split.Store
		return map[string]value{
			"store": part(l.Split.Store), "manager": part(l.Split.Manager), "waiting": part(l.Split.Waiting),
			"headroom": numValue(gain, s.number(gain)),
		}
	})
}

func (e *engine) endured(c *call, s style) (value, error) {
	return e.ofLine(c, "endurance", func(_ *ranking.Verdict, l *ranking.Line) map[string]value {
		x := l.Endurance
		if x == nil {
			return nil
		}
		of := func(n float64, text func(float64) string) value { return numValue(n, text(n)) }
		all := map[string]value{
			"goroutines": countValue(x.Goroutines), "length": of(x.Planned*1e9, s.ns),
			"rate": of(float64(x.Transactions)/x.Seconds, s.many), "max": of(x.Latency.Max, s.ns), "stall": of(x.LongestStall*1e9, s.ns),
			"heap": of(float64(x.PeakHeap), s.bytes), "resting": of(float64(x.RestingHeap), s.bytes), "steady": numValue(0, string(l.Health())),
		}
		if l.Health() == ranking.Steady {
			all["steady"] = numValue(1, string(l.Health()))
		}
		if ns, ok := x.Latency.At(0.999); ok {
			all["tail"] = of(ns, s.ns)
		}
		return all
	})
}

func enduranceTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{head: []string{"variant", "per second", "p99.9", "max", "peak heap", "heap at rest", "longest stall", "verdict"}, align: "l"}
	for _, x := range f.run.Endurance {
		row := []string{format.Code(x.Variant)}
		for _, figure := range []string{"rate", "tail", "max", "heap", "resting", "stall", "steady"} {
			row = append(row, out.at("endured %s %s digits=2", figure, x.Variant))
		}
		g.rows = append(g.rows, row)
	}
	g.note = out.note()
	return g
}
