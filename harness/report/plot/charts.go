package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	gonum "gonum.org/v1/plot"

	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// Charts returns the plots of a run, for each of the [Kinds] that the run has data for. It ignores
// benchmark cases without samples, so a run without samples has no plots.
func Charts(r *measured.Run) []*Chart { return newDrawing(r).charts(Kinds()) }

// ForPage is like [Charts], but returns a smaller set for an HTML page. The throughput and cost
// plots show only the headline mode (see [measured.ModeRank]). A
// throughput plot with many threads has a log scale. variants lists all variants on the page, so
// that each keeps its colour and marker across runs.
func ForPage(r *measured.Run, variants []string) []*Chart {
	d := newDrawing(r)
	d.looks = assignLooks(variants, variantsOf(r))
	d.page = true
	return d.charts(Kinds())
}

// Slides returns the charts of the kind [Review], without the cost of the others.
func Slides(r *measured.Run) []*Chart { return newDrawing(r).charts(Kinds()[:1]) }

func (d *drawing) charts(kinds []Kind) (charts []*Chart) {
	for _, k := range kinds {
		for _, c := range k.draw(d) {
			c.Kind = k.Name
			d.labelModels(c)
			d.noteSelected(c)
			charts = append(charts, c)
		}
	}
	ranks := map[string]int{} // charts of several workloads have 0, and come last
	for i, w := range d.workloads {
		ranks[w.name] = i - len(d.workloads)
	}
	slices.SortStableFunc(charts, func(a, b *Chart) int { return cmp.Compare(ranks[a.Workload], ranks[b.Workload]) })
	return charts
}

// shows reports whether the chart has a variant, with any parameters, as a line or as the divisor of its ratios.
func (c *Chart) shows(variant string) bool {
	isIt := func(name string) bool { // a label may go on with a parameter or a remark
		return name == variant || c.Kind == "sweep" && parameter.Base(strings.FieldsFunc(name, isSeparator)[0]) == parameter.Base(variant)
	}
	return slices.ContainsFunc(c.Series(), isIt) || c.figure.over == variant
}

func isSeparator(r rune) bool { return r == ',' || r == ' ' }

// noteSelected names the variants that the user has selected, and that a chart of variants lacks.
func (d *drawing) noteSelected(c *Chart) {
	absent := verdict.Only(d.run.Facts.Shown, func(v string) bool { return !c.shows(v) && !strings.Contains(c.caption[0], v) })
	if len(absent) > 0 && !c.review && !c.verdicts && !strings.Contains(c.title, absent[0]) {
		c.caveat("Not shown: " + format.List(absent, "and") + ".")
	}
}

// labelModels says in the caption which variants are models or have failed, as a plot is shared on its own.
func (d *drawing) labelModels(c *Chart) {
	var shown []string
	series := c.Series()
	for _, v := range d.variants {
		if strings.Contains(c.title, v) || slices.Contains(series, v) {
			shown = append(shown, v)
		}
	}
	for _, sentence := range d.run.Designs.Notes(shown) {
		c.caveat(sentence)
	}
	noteFailed(c, verdict.Only(shown, func(v string) bool { return slices.Contains(d.run.Failed(), v) }))
}

func noteFailed(c *Chart, variants []string) {
	if len(variants) > 0 {
		c.caveat("Not recommended for a violation of the contract: " + format.List(variants, "and") + ".")
	}
}

// A drawing is what the charts of a run have in common.
type drawing struct {
	run       *measured.Run   // without the variants that the user has not selected
	whole     *measured.Run   // with them, for every ratio and choice
	index     *measured.Index // of run
	variants  []string        // of run; see variantsOf
	looks     map[string]look // by variant
	workloads []workload
	page      bool                               // see ForPage
	sweeps    func() []verdict.Sweep             // found when first asked for, as that takes its time
	verdict   func() *verdict.Verdict            // likewise; it may be nil
	known     map[*measured.Row]measured.Figures // see figures
}

// A workload is the rows of one, without those of the reference.
type workload struct {
	name string
	rows []*measured.Row
}

func newDrawing(whole *measured.Run) *drawing {
	r := verdict.Selected(whole)
	d := &drawing{run: r, whole: whole, looks: assignLooks(variantsOf(r)), known: map[*measured.Row]measured.Figures{}}
	d.index, d.variants = r.Index(), variantsOf(r)
	d.verdict = sync.OnceValue(func() *verdict.Verdict { return verdict.Decide(whole) })
	d.sweeps = sync.OnceValue(func() []verdict.Sweep { return verdict.Sweeps(whole, d.verdict()) })
	for _, rows := range format.Groups(r.Comparable(), func(row *measured.Row) string { return row.Workload }) {
		d.workloads = append(d.workloads, workload{rows[0].Workload, rows})
	}
	return d
}

// figures computes the statistics of a row once for all charts.
func (d *drawing) figures(row *measured.Row) measured.Figures {
	f, ok := d.known[row]
	if !ok {
		f = d.index.Figures(row)
		d.known[row] = f
	}
	return f
}

// variantsOf includes those that have no rows, as after an interruption.
func variantsOf(r *measured.Run) []string {
	names, more := r.Variants(), append(r.StoreRun().Variants(), (&measured.Run{Rows: r.Curve}).Variants()...)
	for _, e := range r.Endurance {
		more = append(more, e.Variant)
	}
	return format.Distinct(append(names, more...), func(name string) string { return name })
}

// active is the parameter of a workload that says how many transactions are
// active but idle.
const active = "active"

// workers is the parameter that repeats the number of threads.
const workers = "workers"

// throughput draws the ops per second against threads, a panel for each mode and
// parameters; nil for a replayed trace.
func (d *drawing) throughput(workload string, rows []*measured.Row) *Chart {
	if replayed(rows) {
		return nil
	}
	return d.rates("throughput-"+fileName(workload), workload+": throughput", rows)
}

// trace is throughput of a replayed trace; nil for other workloads.
func (d *drawing) trace(workload string, rows []*measured.Row) *Chart {
	if !replayed(rows) {
		return nil
	}
	return d.rates("trace-"+fileName(workload), workload+": throughput of a replayed trace", rows)
}

// replayed reports whether the rows are of a trace.
func replayed(rows []*measured.Row) bool { return rows[0].Facts.Kind == measured.KindTrace }

// cost draws the time per op against the number of active transactions, for the
// fewest and the most threads, a panel for each of these and mode; nil if that
// number does not vary.
func (d *drawing) cost(workload string, rows []*measured.Row) *Chart {
	seen := map[string]bool{}
	least := 0.0 // positive one
	for _, row := range rows {
		n, ok := activeOf(row)
		if !ok {
			return nil
		}
		seen[strconv.FormatFloat(n, 'g', -1, 64)] = true
		if n > 0 && (least == 0 || n < least) {
			least = n
		}
	}
	if len(seen) < 2 {
		return nil
	}
	c := &Chart{
		Name:     "cost-" + fileName(workload),
		title:    workload + ": cost against open transactions",
		subtitle: "thread time per " + unit(rows[0]) + "; lower is better",
		xLabel:   "idle open transactions",
		yLabel:   "time per " + unit(rows[0]),
		xLog:     true,
		figure:   figure{text: duration, name: "time per " + unit(rows[0]), log: true, order: -1},
	}
	// There is no zero on a logarithmic axis: it stands apart, left of the rest.
	zero := least / 6
	d.fill(c, fewAndMany(rows), func(row *measured.Row) string {
		return join(format.Plural(row.Threads, "thread"), params(row, active), row.Mode())
	},
		func(row *measured.Row, f measured.Figures) point {
			n, _ := activeOf(row)
			p := point{x: n, y: f.NsPerOp.Median, lo: f.NsPerOp.Lo, hi: f.NsPerOp.Hi}
			if n == 0 {
				p.x, p.apart = zero, true
			}
			return p
		})
	if seen["0"] {
		c.caption[0] += " 0 is drawn left of the log axis."
	}
	c.ticksAtPoints(func(x float64) string {
		if x == zero {
			return "0"
		}
		return strconv.FormatFloat(x, 'f', -1, 64)
	})
	return c
}

// fill makes the panels of c: one for each value of condition, in each a line
// for each variant, with the point of each row.
func (d *drawing) fill(c *Chart, rows []*measured.Row, condition func(*measured.Row) string, at func(*measured.Row, measured.Figures) point) {
	if d.page {
		rows, _ = d.inOneMode(rows)
	}
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b *measured.Row) int {
		return cmp.Or(d.byMode(b, a), strings.Compare(a.GC, b.GC))
	})
	least, most := 0, 0
	for _, row := range rows {
		f := d.figures(row)
		p := at(row, f)
		p.hollow, p.lone = f.Doubtful() || f.NeverTogether(), f.NsPerOp.N == 1
		if n := f.NsPerOp.N; least == 0 || n < least {
			least = n
		}
		most = max(most, f.NsPerOp.N)
		l := c.line(condition(row), row.Variant, d.looks[row.Variant])
		l.points, l.minor = append(l.points, p), d.recedes(row.Variant)
	}
	c.arrange()
	d.caption(c, medianOf(least, most, "samples"))
}

// recedes reports whether a variant is neither one of the three main designs, nor one that the user has asked for,
// nor the one that the verdict is about.
func (d *drawing) recedes(variant string) bool {
	facts := d.run.Facts
	askedFor := facts.OwnVariants || facts.Shown != nil || variant == facts.Baseline || d.run.Designs.Of(variant).Source != ""
	if askedFor || facts.Omitted > 0 || slices.Contains(verdict.MainDesigns, variant) {
		return false
	}
	v := d.verdict()
	return v == nil || v.Gain == nil || v.Gain.Of != variant
}

// medianOf explains points that have between least and most samples.
func medianOf(least, most int, samples string) string {
	count := strconv.Itoa(most)
	if least < most {
		count = fmt.Sprintf("%d to %d", least, most)
	}
	whiskers := "95 % confidence interval"
	switch {
	case most < 6:
		whiskers = "their range"
	case least < 6:
		whiskers += ", or the range with fewer than 6 samples"
	}
	if least == 1 {
		whiskers += ". A single sample has no whisker or line, and its error is unknown"
	}
	if most == 1 {
		samples = strings.TrimSuffix(samples, "s")
	}
	return "Median of " + count + " " + samples + "; whiskers: " + whiskers + "."
}

// A numbering gives names the numbers from 0, in order of appearance.
type numbering map[string]int

func (n *numbering) of(name string) (number int, isNew bool) {
	if number, seen := (*n)[name]; seen {
		return number, false
	}
	if *n == nil {
		*n = numbering{}
	}
	number = len(*n)
	(*n)[name] = number
	return number, true
}

// line returns the line of a variant in the panel of that title, new if need be.
func (c *Chart) line(title, variant string, look look) *line {
	i, isNew := c.panelAt.of(title)
	if isNew {
		c.panels = append(c.panels, panel{title: title})
	}
	p := &c.panels[i]
	j := slices.IndexFunc(p.lines, func(l line) bool { return l.name == variant })
	if j < 0 {
		j = len(p.lines)
		p.lines = append(p.lines, line{name: variant, look: look})
	}
	return &p.lines[j]
}

// arrange puts points in order, drops from the panels' titles what all have in
// common, and chooses the number of columns.
func (c *Chart) arrange() {
	for _, p := range c.panels {
		for _, l := range p.lines {
			slices.SortStableFunc(l.points, func(a, b point) int { return cmp.Compare(a.x, b.x) })
		}
	}
	if len(c.panels) == 1 {
		if t := c.panels[0].title; t != "" {
			c.subtitle += " (" + t + ")"
		}
	} else {
		c.subtitle += c.common()
	}
	switch n := len(c.panels); {
	case n == 1:
		c.columns = 1
	case n == 2 || n == 4: // more columns would be too small on half a page
		c.columns = 2
	default: // three in a row, as in two they would be too high for it
		c.columns = 3
	}
}

// common moves the parts that all titles share out of them.
func (c *Chart) common() string {
	var shared []string
	for _, part := range strings.Split(c.panels[0].title, separator) {
		everywhere := !slices.ContainsFunc(c.panels, func(p panel) bool {
			return !slices.Contains(strings.Split(p.title, separator), part)
		})
		if everywhere {
			shared = append(shared, part)
		}
	}
	for i := range c.panels {
		parts := slices.DeleteFunc(strings.Split(c.panels[i].title, separator), func(part string) bool {
			return slices.Contains(shared, part)
		})
		c.panels[i].title = strings.Join(parts, separator)
	}
	if len(shared) == 0 {
		return ""
	}
	return " (" + strings.Join(shared, separator) + ")"
}

// ticksAtPoints puts a tick at each x that was measured, with a label where
// there is room.
func (c *Chart) ticksAtPoints(label func(x float64) string) {
	c.xText = label
	xs := xsOf(c.panels...)
	place := func(x float64) float64 { return (x - xs[0]) / (xs[len(xs)-1] - xs[0]) }
	if c.xLog {
		place = func(x float64) float64 { return math.Log(x/xs[0]) / math.Log(xs[len(xs)-1]/xs[0]) }
	}
	room := tickRoom(len(c.panels))
	free := math.Inf(-1)
	for _, x := range xs {
		tick := gonum.Tick{Value: x}
		if at := place(x); len(xs) < 2 || !(at < free) {
			tick.Label = label(x)
			free = at + room
		}
		c.xTicks = append(c.xTicks, tick)
	}
}

// tickRoom returns the share of a panel's width that the label of a tick needs.
func tickRoom(panels int) float64 {
	if panels > 1 {
		return 0.16
	}
	return 0.08
}

// machine says where and when the run was made, and that it is partial if so.
func (d *drawing) machine() string {
	e := d.run.Env
	cpus := format.Plural(e.CPUs(), "CPU")
	if n := d.run.Procs(); 0 < n && n < e.CPUs() {
		cpus += fmt.Sprintf(" (limited to %d)", n)
	}
	s := fmt.Sprintf("%s, %s, %s %s, %s, on %s; %s", e.CPU, cpus, e.OS, e.Kernel, e.Go,
		d.run.Started.UTC().Format("2006-01-02"), e.Fingerprint())
	if d.run.Partial {
		s += "; partial run"
	}
	return s + "."
}

const separator = ", "

func join(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

// alike returns the rows with the threads, parameters and mode of model, and names
// these conditions.
func alike(rows []*measured.Row, model *measured.Row) (same []*measured.Row, conditions string) {
	of := func(row *measured.Row) string {
		return join(format.Plural(row.Threads, "thread"), params(row, ""), row.Mode())
	}
	return slices.DeleteFunc(slices.Clone(rows), func(row *measured.Row) bool { return of(row) != of(model) }), of(model)
}

// params writes the parameters of a row, less one and less workers.
func params(row *measured.Row, without string) string {
	var parts []string
	for _, p := range row.Params {
		if p.Key != without && p.Key != workers {
			parts = append(parts, p.Key+"="+p.Value)
		}
	}
	return join(parts...)
}

func activeOf(row *measured.Row) (float64, bool) {
	v, ok := row.Param(active)
	n, err := strconv.ParseFloat(v, 64)
	return n, ok && err == nil && n >= 0
}

// unit is what one op of the row is.
func unit(row *measured.Row) string { return cmp.Or(row.Unit, "op") }

// fileName keeps of a workload's name what is harmless in a file's.
func fileName(workload string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '.' || r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return '-'
	}, workload)
}
