package main

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/verdict/compare"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stats"
)

const (
	rowUsage  = "WORKLOAD VARIANT [threads=N] [pinned=true] [gc=MODE] [in=main]"
	pairUsage = "WORKLOAD A/B [threads=N] [pinned=true] [gc=MODE] [in=main]"
)

// A filter chooses a row.
type filter struct {
	in, workload, variant string
	threads, pinned, gc   string
}

func filterOf(c *call) filter {
	return filter{in: cmp.Or(c.opt("in"), "main"), threads: c.opt("threads"), pinned: c.opt("pinned"), gc: c.opt("gc")}
}

// pick returns the one row that the filter describes. Of several modes, that with
// pinned workers is taken, and of these the one beside a live heap.
func (f filter) pick(run *measured.Run) (*measured.Row, error) {
	rows := func(keep func(*measured.Row) bool) (list []*measured.Row) {
		for i := range run.Rows {
			if r := &run.Rows[i]; len(r.Slices) > 0 && keep(r) {
				list = append(list, r)
			}
		}
		return list
	}
	list := rows(func(r *measured.Row) bool { return r.FullName() == f.workload })
	if len(list) == 0 {
		return nil, unknown("workload", f.workload,
			format.Distinct(rows(func(*measured.Row) bool { return true }), (*measured.Row).FullName))
	}
	of := slices.DeleteFunc(slices.Clone(list), func(r *measured.Row) bool { return r.Variant != f.variant })
	if len(of) == 0 {
		return nil, unknown("variant of "+f.workload, f.variant,
			format.Distinct(list, func(r *measured.Row) string { return r.Variant }))
	}
	fit := slices.DeleteFunc(slices.Clone(of), func(r *measured.Row) bool {
		return f.threads != "" && strconv.Itoa(r.Threads) != f.threads ||
			f.pinned != "" && strconv.FormatBool(r.Pinned) != f.pinned || f.gc != "" && r.GC != f.gc
	})
	if len(fit) == 0 {
		return nil, unknown("benchmark case", fmt.Sprintf("%s threads=%s pinned=%s gc=%s", f.workload, cmp.Or(f.threads, "any"), cmp.Or(f.pinned, "any"), cmp.Or(f.gc, "any")),
			format.Distinct(of, mode))
	}
	for _, better := range []func(*measured.Row) bool{
		func(r *measured.Row) bool { return r.Pinned },
		func(r *measured.Row) bool { return r.GC == "ballast" },
	} {
		if slices.ContainsFunc(fit, better) {
			fit = slices.DeleteFunc(fit, func(r *measured.Row) bool { return !better(r) })
		}
	}
	if len(fit) > 1 {
		return nil, fmt.Errorf("%s of %s is ambiguous: choose one of %s", f.workload, f.variant,
			strings.Join(format.Distinct(fit, mode), "; "))
	}
	return fit[0], nil
}

func mode(r *measured.Row) string {
	return fmt.Sprintf("threads=%d pinned=%v gc=%s", r.Threads, r.Pinned, r.GC)
}

// doubtOf says why the figures of a row are in doubt, or "".
func doubtOf(f measured.Figures) string {
	switch {
	case f.NeverTogether():
		return "the threads may never have run at the same time"
	case f.Doubtful():
		return "external load affected at least half of the samples"
	}
	return ""
}

// rowVerb is a verb about the figures of one row.
func rowVerb(name, more string, eval func(r *measured.Row, f measured.Figures, c *call, s style) (float64, string, error)) verb {
	return verb{name + " " + strings.TrimSpace(rowUsage+more), func(e *engine, c *call, s style) (value, error) {
		if len(c.args) < 2 {
			return value{}, fmt.Errorf("%s needs a workload and a variant", c.verb)
		}
		f := filterOf(c)
		f.workload, f.variant = c.args[0], c.args[1]
		file, err := e.store.runOf(f.in)
		if err != nil {
			return value{}, err
		}
		row, err := f.pick(file.run)
		if err != nil {
			return value{}, fmt.Errorf("%s: %w", file.path, err)
		}
		figures := file.run.Index().Figures(row)
		c.args = c.args[2:]
		num, text, err := eval(row, figures, c, s)
		if err == nil && len(c.args) > 0 {
			err = fmt.Errorf("%s does not accept %q", c.verb, c.args[0])
		}
		if err != nil {
			return value{}, err
		}
		v := numValue(num, text, file.path)
		if text == "" {
			return value{}, fmt.Errorf("%s of %s: unknown", c.verb, row.Name())
		}
		switch name {
		case "latency":
			if row.DoubtfulLatencies() {
				v.doubt = "external load affected the latency sample"
			}
		case "response", "bytes", "metric": // response says so itself; others are counted
		default:
			v.doubt = doubtOf(figures)
		}
		return v, nil
	}}
}

// take takes the next argument.
func (c *call) take(what string) (string, error) {
	if len(c.args) == 0 {
		return "", fmt.Errorf("%s needs %s", c.verb, what)
	}
	arg := c.args[0]
	c.args = c.args[1:]
	return arg, nil
}

var rowVerbs = map[string]verb{
	"ns": rowVerb("ns", "", func(_ *measured.Row, f measured.Figures, _ *call, s style) (float64, string, error) {
		return f.NsPerOp.Median, s.ns(f.NsPerOp.Median), nil
	}),
	"bytes": rowVerb("bytes", "", func(r *measured.Row, _ measured.Figures, _ *call, s style) (float64, string, error) {
		if r.BytesPerOp == pin.Unknown {
			return 0, "", nil
		}
		return r.BytesPerOp, s.bytes(tidy(r.BytesPerOp)), nil
	}),
	"latency": rowVerb("latency", " CALL QUANTILE|max", func(r *measured.Row, _ measured.Figures, c *call, s style) (float64, string, error) {
		op, err := c.take("a call, such as commit")
		if err != nil {
			return 0, "", err
		}
		q, err := c.take("a quantile, such as 0.99")
		if err != nil {
			return 0, "", err
		}
		var ops []string
		for _, l := range r.Latencies {
			if ops = append(ops, l.Op); l.Op == op {
				return quantile(l, q, s)
			}
		}
		return 0, "", unknown("latency of "+r.Name()+" for the call", op, ops)
	}),
	"response": rowVerb("response", " QUANTILE|max at=RATE|closed", func(r *measured.Row, _ measured.Figures, c *call, s style) (float64, string, error) {
		q, err := c.take("a quantile, such as 0.99")
		if err != nil {
			return 0, "", err
		}
		var loops []string
		for _, x := range r.Responses {
			loop := "closed"
			if x.Rate > 0 {
				loop = strconv.FormatFloat(x.Rate, 'f', -1, 64)
			}
			loops = append(loops, loop)
			if loop != c.opt("at") {
				continue
			}
			num, text, err := quantile(x.Latency, q, s)
			switch {
			case err != nil:
			case x.Saturated():
				text += " (saturated)"
			case x.Doubtful():
				text += " (unreliable)"
			}
			return num, text, err
		}
		return 0, "", unknown("response times of "+r.Name()+" at", c.opt("at"), loops)
	}),
	"metric": rowVerb("metric", " NAME", func(r *measured.Row, _ measured.Figures, c *call, s style) (float64, string, error) {
		name, err := c.take("the name of a metric")
		if err != nil {
			return 0, "", err
		}
		var names []string
		for _, m := range r.Metrics {
			if names = append(names, m.Name); m.Name == name {
				return m.Value, s.plain(tidy(m.Value)), nil
			}
		}
		return 0, "", unknown("metric of "+r.Name(), name, names)
	}),
	"over": {"over WORKLOAD,WORKLOAD VARIANT ...: time in the first over that in the second, median of pairs of a round", (*engine).over},

	"ratio": pairVerb("ratio", func(l compare.Ratio, s style) (float64, string) { return l.Ratio, s.number(l.Ratio) }),
	"times": pairVerb("times", func(l compare.Ratio, s style) (float64, string) { return 1 / l.Ratio, s.number(1 / l.Ratio) }),
	"interval": pairVerb("interval", func(l compare.Ratio, s style) (float64, string) {
		return l.Ratio, s.number(l.Lo) + " to " + s.number(l.Hi)
	}),
}

// tidy takes what a fresh manager's first segments add to a count for nothing.
func tidy(x float64) float64 {
	switch whole := math.Round(x); {
	case x < 0.0005:
		return 0
	case math.Abs(x-whole) < 0.005:
		return whole
	}
	return x
}

func quantile(l measured.Latency, q string, s style) (float64, string, error) {
	if q == "max" {
		return l.Max, s.ns(l.Max), nil
	}
	x, err := strconv.ParseFloat(q, 64)
	if err != nil {
		return 0, "", fmt.Errorf("%q is not a quantile: give max, or a fraction such as 0.99", q)
	}
	ns, ok := l.At(x)
	if !ok {
		var there []string
		for _, k := range l.Quantiles {
			there = append(there, strconv.FormatFloat(k.Q, 'g', -1, 64))
		}
		return 0, "", unknown("quantile of "+l.Op, q, there)
	}
	return ns, s.ns(ns), nil
}

// over compares two workloads of one variant, by slices of the same round.
func (e *engine) over(c *call, s style) (value, error) {
	f := filterOf(c)
	if err := c.want("two workloads with a comma between them", "a variant"); err != nil {
		return value{}, err
	}
	first, second, ok := strings.Cut(c.args[0], ",")
	if !ok {
		return value{}, fmt.Errorf("over needs two workloads, with a comma between them")
	}
	file, err := e.store.runOf(f.in)
	if err != nil {
		return value{}, err
	}
	var rows [2]*measured.Row
	f.variant = c.args[1]
	for i, w := range []string{first, second} {
		f.workload = w
		if rows[i], err = f.pick(file.run); err != nil {
			return value{}, fmt.Errorf("%s: %w", file.path, err)
		}
	}
	var ratios []float64
	for i := range min(len(rows[0].Slices), len(rows[1].Slices)) {
		a, b := rows[0].Slices[i], rows[1].Slices[i]
		if a.Contaminated() == "" && b.Contaminated() == "" && !a.Apart() && !b.Apart() {
			ratios = append(ratios, a.NsPerOp()/b.NsPerOp())
		}
	}
	if len(ratios) == 0 {
		return value{}, fmt.Errorf("%s: no round of %s and %s was free of external load", file.path, first, second)
	}
	summary := stats.Summarize(ratios)
	v := numValue(summary.Median, s.number(summary.Median), file.path)
	if summary.Short() {
		v.doubt = summary.Warning()
	}
	return v, nil
}

// pairVerb is a verb about two variants in one row.
func pairVerb(name string, of func(l compare.Ratio, s style) (float64, string)) verb {
	return verb{name + " " + pairUsage, func(e *engine, c *call, s style) (value, error) {
		l, path, err := e.compare(c)
		if err != nil {
			return value{}, err
		}
		if l.N == 0 {
			return value{}, fmt.Errorf("%s: external load affected every pair of samples", path)
		}
		num, text := of(l, s)
		v := numValue(num, text, path)
		v.doubt = l.TooFew
		return v, nil
	}}
}

// twoVariants matches A/B, where each may have parameters.
var twoVariants = regexp.MustCompile(`^(.+)/([^/=]+(?:/.*)?)$`)

// compare compares the time of A with that of B, by pairs.
func (e *engine) compare(c *call) (compare.Ratio, string, error) {
	f := filterOf(c)
	if err := c.want("a workload", "two variants, A/B"); err != nil {
		return compare.Ratio{}, "", err
	}
	sides := twoVariants.FindStringSubmatch(c.args[1])
	if sides == nil {
		return compare.Ratio{}, "", fmt.Errorf("%s compares two variants: A/B, not %q", c.verb, c.args[1])
	}
	f.workload = c.args[0]
	file, err := e.store.runOf(f.in)
	if err != nil {
		return compare.Ratio{}, "", err
	}
	l, err := e.pair(file, f, sides[1], sides[2])
	return l, file.path, err
}

// pair compares A with B in the row that f chooses. All comparisons of the texts
// hold together with the usual confidence.
func (e *engine) pair(file *file, f filter, a, b string) (l compare.Ratio, err error) {
	var names [2]string
	var rows [2]*measured.Row
	for i, variant := range []string{a, b} {
		f.variant = variant
		row, err := f.pick(file.run)
		if err != nil {
			return l, fmt.Errorf("%s: %w", file.path, err)
		}
		rows[i], names[i] = row, row.Name()
	}
	e.compared[min(names[0], names[1])+" "+max(names[0], names[1])+" "+file.path] = true
	if l, err = compare.Pair(file.run, rows[0], rows[1], len(e.compared)); err != nil {
		err = fmt.Errorf("%s: %w", file.path, err)
	}
	return l, err
}

func (e *engine) judgeRows(list []string, quoted []bool) (verdict, error) {
	c, err := newCall(list, quoted)
	if err != nil {
		return verdict{}, err
	}
	if c.verb != "faster" {
		return verdict{}, unknown("claim", c.verb, []string{"VALUE < VALUE", "faster"})
	}
	l, path, err := e.compare(c)
	if err == nil {
		err = c.unused()
	}
	if err != nil {
		return verdict{}, fmt.Errorf("%w (usage: %s %s)", err, c.verb, pairUsage)
	}
	s := style{digits: 3}
	found := fmt.Sprintf("%s, %d pairs: the ratio of times is %s, between %s and %s", strings.Join(list[1:], " "), l.N, s.number(l.Ratio), s.number(l.Lo), s.number(l.Hi))
	if l.TooFew != "" {
		found += ": " + l.TooFew
	}
	return verdict{holds: l.TooFew == "" && l.Hi < 1, found: found, from: []string{path}}, nil
}
