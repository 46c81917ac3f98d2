package compare

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
)

// Options specify how to compare. The zero value is not usable; see [DefaultOptions].
type Options struct {
	confidence float64        // joint confidence of all intervals, between 0 and 1
	Margin     float64        // the largest relative difference at which the sides count as the same; must be above 0
	Rows       *regexp.Regexp // selects benchmark cases by [measured.Row.Name]; nil: all
	Across     bool           // allows runs from different machines; only their ratios to the baseline are then compared
	Disturbed  bool           // includes samples affected by external load
}

// DefaultOptions specify a joint confidence of 95 % and a margin of 5 %.
func DefaultOptions() Options {
	return Options{confidence: stats.DefaultConfidence, Margin: 0.05}
}

// share returns the options to use for each of n comparisons, so that all n hold jointly with the confidence of o
// (Bonferroni correction).
func (o Options) share(n int) Options {
	o.confidence = 1 - (1-o.confidence)/float64(max(n, 1))
	return o
}

// A change says how B compares with A.
type change string

// The verdicts.
const (
	slower    change = "slower"
	faster    change = "faster"
	same      change = "same"      // the difference is within the margin
	undecided change = "undecided" // caseLine.Why gives the reason
)

// A runSide describes A or B in a comparison.
type runSide struct {
	File    string    `json:"file,omitempty"` // set by the caller
	Variant string    `json:"variant,omitempty"`
	Machine string    `json:"machine"` // the machine's fingerprint
	Started time.Time `json:"started"`
	Partial bool      `json:"partial,omitempty"`
}

// A comparison is the result of comparing two sides.
type comparison struct {
	A      runSide `json:"a"`
	B      runSide `json:"b"`
	Paired bool    `json:"paired"` // samples of the same round were compared in pairs
	// Relative is set if the machines differ. caseLine.A and caseLine.B are then ratios to the baseline of the
	// same run, instead of nanoseconds.
	Relative   bool       `json:"relative,omitempty"`
	Confidence float64    `json:"confidence"` // confidence that all intervals of caseLine.Ratio hold at once
	Each       float64    `json:"each"`       // confidence of each interval
	Margin     float64    `json:"margin"`
	Lines      []caseLine `json:"lines"`
	OnlyA      []string   `json:"only_a,omitempty"` // benchmark cases that only one side has
	OnlyB      []string   `json:"only_b,omitempty"`
	Warnings   []string   `json:"warnings,omitempty"`

	GoTest   bool     `json:"go_test,omitempty"`  // made by [twoOutputs]
	Problems []string `json:"problems,omitempty"` // failures, violations and damage that a file shows

	quoting func(error) error // attaches the lines of the files that show those problems; or nil
}

// A caseLine compares one benchmark case on the two sides.
type caseLine struct {
	Row      string  `json:"row"`      // the case's name, without the part in which the sides differ
	Workload string  `json:"workload"` // the workload's name with its parameters
	Variant  string  `json:"variant,omitempty"`
	Threads  int     `json:"threads"`
	Mode     string  `json:"mode"`
	A        float64 `json:"a"` // median ns/op per worker, or a ratio if comparison.Relative is set; 0 if external load affected every sample
	B        float64 `json:"b"`
	Ratio    float64 `json:"ratio"`   // B/A, or the median of the paired ratios; 0 if there is none
	Lo       float64 `json:"lo"`      // confidence interval of Ratio
	Hi       float64 `json:"hi"`      //
	N        int     `json:"n"`       // number of pairs used; if the samples are unpaired, the smaller of the sides' sample counts
	Dropped  int     `json:"dropped"` // number of pairs or samples dropped because of external load; not included in N
	// Lag is the lag-1 autocorrelation of the paired ratios. For unpaired samples, it is that of the
	// side with the higher autocorrelation. It is nil if there are too few values.
	Lag *float64 `json:"lag1,omitempty"`
	// Allocations per op, or -1 if unknown. They are counted exactly, so they have no noise.
	AllocsA float64 `json:"allocs_a"`
	AllocsB float64 `json:"allocs_b"`
	Verdict change  `json:"verdict"`
	Why     string  `json:"why,omitempty"` // the reason, if the verdict is undecided

	// The following fields are set only by [twoOutputs]. That function leaves Threads and Mode empty, and
	// leaves Lo and Hi 0 if there is no interval.
	Package string      `json:"package,omitempty"`
	Bytes   *[2]float64 `json:"bytes,omitempty"` // median B/op of A and B; -1 if unknown
	Unit    string      `json:"unit,omitempty"`  // of A and B, if it is not ns/op
}

// errNothing is wrapped by the error if the sides have no benchmark case in common.
var errNothing = errors.New("nothing to compare")

// errMachines is wrapped by the error for runs from different machines.
var errMachines = errors.New("measured on different machines")

// twoVariants compares the variants a and b of one run on each benchmark case, using paired samples.
func twoVariants(r *measured.Run, a, b string, o Options) (*comparison, error) {
	for _, v := range []string{a, b} {
		if !slices.ContainsFunc(r.Rows, func(row measured.Row) bool { return row.Variant == v && len(row.Slices) > 0 }) {
			return nil, fmt.Errorf("%w: the run has no results for %s; it has %s", errNothing, v, cmp.Or(format.First(r.Variants(), 20), "none"))
		}
	}
	c := newComparison(r, r, o)
	c.A.Variant, c.B.Variant, c.Paired = a, b, true
	rows := c.match(r, r, o, func(row *measured.Row) string {
		if row.Variant == a || row.Variant == b {
			return without(row)
		}
		return ""
	}, a, b)
	if len(rows) == 0 {
		return nil, fmt.Errorf("%w: %s and %s have no benchmark case in common%s", errNothing, a, b, o.among())
	}
	c.Each = 1 - (1-o.confidence)/float64(len(rows))
	for _, m := range rows {
		l := newLine(m.a, m.b)
		l.Row, l.Variant = without(m.a), ""
		l.judgePairs(c, pairUp(r, m.a, m.b, o))
		l.requireEqualWork(m)
		c.Lines = append(c.Lines, l)
	}
	c.warn(r)
	return c, nil
}

// twoRuns compares two runs, case by case. The error wraps [errMachines] if their machines differ and
// o does not permit that.
func twoRuns(a, b *measured.Run, o Options) (*comparison, error) {
	c := newComparison(a, b, o)
	if differences := a.Env.Differences(b.Env); differences != nil {
		if !o.Across {
			return nil, fmt.Errorf("%w: %s", errMachines, format.First(differences, 5))
		}
		c.Relative = true
		c.Warnings = append(c.Warnings, fmt.Sprintf("Different machines: only ratios to %s are compared, and a difference may come from the machines: %s.", measured.Baseline, format.First(differences, 5)))
	}
	if !c.Relative && a.Procs() != b.Procs() {
		c.Warnings = append(c.Warnings, fmt.Sprintf("GOMAXPROCS was %d in A and %d in B, which affects the Go GC "+
			"and the managers' sizes.", a.Procs(), b.Procs()))
	}
	rows := c.match(a, b, o, func(row *measured.Row) string {
		if row.Variant == measured.Reference || c.Relative && row.Variant == measured.Baseline {
			return ""
		}
		return row.Name()
	}, "", "")
	if len(rows) == 0 {
		return nil, fmt.Errorf("%w: the runs have no benchmark case in common%s", errNothing, o.among())
	}
	c.Each = 1 - (1-o.confidence)/float64(len(rows))
	mostMoved, driftKnown := [2]float64{1, 1}, false
	moved := driftsBetween(a, b)
	// The two runs may have named different baselines, so both get the default one.
	baselinesA, baselinesB := (&measured.Run{Rows: a.Rows}).Index(), (&measured.Run{Rows: b.Rows}).Index()
	for _, m := range rows {
		l := newLine(m.a, m.b)
		l.Row = m.a.Name()
		least, most, known := 1.0, 1.0, true
		if !c.Relative {
			least, most, known = moved.of(m.a)
			mostMoved[0], mostMoved[1] = min(mostMoved[0], least), max(mostMoved[1], most)
			driftKnown = driftKnown || known
		}
		va, vb := c.samples(a, baselinesA, m.a, o), c.samples(b, baselinesB, m.b, o)
		l.N, l.Dropped = len(va), len(m.a.Slices)-len(va)
		if len(vb) < len(va) {
			l.N, l.Dropped = len(vb), len(m.b.Slices)-len(vb)
		}
		if l.N > 0 {
			// The two intervals hold together with confidence Each: so does the
			// quotient of their ends.
			each := 1 - (1-c.Each)/2
			sa, sb := stats.SummarizeAt(va, each), stats.SummarizeAt(vb, each)
			l.A, l.B, l.Ratio = sa.Median, sb.Median, sb.Median/sa.Median
			l.Lo, l.Hi, l.Lag = sb.Lo/sa.Hi/most, sb.Hi/sa.Lo/least, worse(lag(va), lag(vb))
		}
		l.judge(c, "samples of each side")
		if !known {
			l.Verdict, l.Why = undecided, "the runs share no reference case, so the machine's drift between them is unknown"
		}
		if !c.Relative {
			l.requireEqualCPUs(m.a, a.Procs(), b.Procs())
		}
		l.requireEqualWork(m)
		c.Lines = append(c.Lines, l)
	}
	if driftKnown {
		c.Warnings = append(c.Warnings, fmt.Sprintf("Not paired: the runs were measured at different times. The machine's reference cases changed by\n×%.2f to ×%.2f between them, and each interval is widened by the change at its thread count.", mostMoved[0], mostMoved[1]))
	} else if !c.Relative {
		c.Warnings = append(c.Warnings, "Not paired: the runs were measured at different times.")
	}
	c.warn(a, b)
	return c, nil
}

func newComparison(a, b *measured.Run, o Options) *comparison {
	side := func(r *measured.Run) runSide {
		return runSide{Machine: r.Env.Fingerprint(), Started: r.Started, Partial: r.Partial}
	}
	return &comparison{A: side(a), B: side(b), Confidence: o.confidence, Margin: o.Margin}
}

// A matched is a row and its counterpart.
type matched struct{ a, b *measured.Row }

// match finds the rows that have slices on both sides, in the order of a's; of a
// variant if one is named. key is equal for counterparts, and empty for what is not
// compared. What has no counterpart is noted.
func (c *comparison) match(a, b *measured.Run, o Options, key func(*measured.Row) string, variantA, variantB string) (rows []matched) {
	index := func(r *measured.Run, variant string) (map[string]*measured.Row, []string) {
		of, names := map[string]*measured.Row{}, []string(nil)
		for i := range r.Rows {
			row := &r.Rows[i]
			k := key(row)
			if k == "" || len(row.Slices) == 0 || variant != "" && row.Variant != variant || o.Rows != nil && !o.Rows.MatchString(row.Name()) {
				continue
			}
			of[k], names = row, append(names, k)
		}
		return of, names
	}
	ofA, namesA := index(a, variantA)
	ofB, namesB := index(b, variantB)
	for _, k := range namesA {
		if ofB[k] == nil {
			c.OnlyA = append(c.OnlyA, k)
			continue
		}
		rows = append(rows, matched{ofA[k], ofB[k]})
	}
	for _, k := range namesB {
		if ofA[k] == nil {
			c.OnlyB = append(c.OnlyB, k)
		}
	}
	return rows
}

// requireEqualWork withdraws the verdict if one side replayed only part of a trace, or had shorter samples.
func (l *caseLine) requireEqualWork(m matched) {
	if lacks := append(m.a.Lacks(m.b), m.b.Lacks(m.a)...); len(lacks) > 0 {
		l.Verdict, l.Why = undecided, "one side skips part of the work for lack of "+format.List(lacks, "and")
	}
	if slices.ContainsFunc(slices.Concat(m.a.Slices, m.b.Slices), func(s measured.Slice) bool { return s.Capped }) {
		l.Verdict, l.Why = undecided, "the memory cap ended samples early: shorten hold, or raise -memory-cap"
	}
}

// among names the row filter in an error, if there is one.
func (o Options) among() string {
	if o.Rows == nil {
		return ""
	}
	return fmt.Sprintf(" that matches -row %q; leave -row out to see all", o.Rows)
}

func newLine(a, b *measured.Row) caseLine {
	return caseLine{
		Workload: a.FullName(), Variant: a.Variant, Threads: a.Threads, Mode: a.Mode(),
		AllocsA: a.AllocsPerOp, AllocsB: b.AllocsPerOp,
	}
}

// judge decides. A line has no verdict of another kind with fewer samples than its
// interval takes.
func (l *caseLine) judge(c *comparison, what string) {
	need := stats.Need(c.Each)
	if !c.Paired {
		need = stats.Need(1 - (1-c.Each)/2)
	}
	margin := 1 + c.Margin
	switch {
	case l.N < need:
		l.Verdict, l.Why = undecided, fmt.Sprintf("need at least %d %s without external load for a %s interval, have %d", need, what, stats.Percent(c.Each), l.N)
		if l.Dropped > 0 {
			l.Why += fmt.Sprintf(" of %d", l.N+l.Dropped)
		}
	case l.Lo >= 1/margin && l.Hi <= margin:
		l.Verdict = same
	case l.Lo > 1:
		l.Verdict = slower
	case l.Hi < 1:
		l.Verdict = faster
	default:
		l.Verdict, l.Why = undecided, fmt.Sprintf("the interval contains 1 and extends beyond the margin of %g %%", 100*c.Margin)
	}
}

// Count returns how many lines have the verdict.
func (c *comparison) Count(v change) (n int) {
	for _, l := range c.Lines {
		if l.Verdict == v {
			n++
		}
	}
	return n
}

// Complete reports whether every benchmark case is on both sides and was decided, and there are no
// Problems.
func (c *comparison) Complete() bool {
	return c.Count(undecided) == 0 && len(c.OnlyA)+len(c.OnlyB)+len(c.Problems) == 0
}

func (c *comparison) warn(runs ...*measured.Run) {
	variants := []string{c.A.Variant, c.B.Variant}
	for _, l := range c.Lines {
		variants = append(variants, l.Variant)
	}
	var designs evidence.Designs
	unmatched := slices.Concat(c.OnlyA, c.OnlyB)
	for _, r := range runs {
		designs = append(designs, r.Designs...)
		for _, row := range r.Measured() {
			if slices.Contains(unmatched, row.Name()) {
				variants = append(variants, row.Variant)
			}
		}
	}
	c.Warnings = append(c.Warnings, designs.Notes(variants)...)
	for _, r := range runs {
		if r.Partial {
			c.Warnings = append(c.Warnings, "Partial: "+r.Started.UTC().Format("the run of 2006-01-02 15:04:05Z")+" was interrupted before everything was measured.")
		}
	}
	for _, only := range []struct {
		side string
		rows []string
	}{{"A", c.OnlyA}, {"B", c.OnlyB}} {
		if len(only.rows) > 0 {
			c.Warnings = append(c.Warnings, fmt.Sprintf("Only in %s, so not compared: %s.", only.side, cmp.Or(format.First(only.rows, 5), "none")))
		}
	}
	c.warnDependent()
}

func (c *comparison) warnDependent() {
	// Independent ratios correlate by 2 / sqrt(n) at most, as a rule.
	dependent := 0
	for _, l := range c.Lines {
		if l.Lag != nil && *l.Lag > 2/math.Sqrt(float64(l.N)) {
			dependent++
		}
	}
	if few := len(c.Lines)/10 + 1; dependent > few {
		c.Warnings = append(c.Warnings, fmt.Sprintf("In %d of %d cases consecutive values are correlated (lag-1), so their intervals are too narrow.", dependent, len(c.Lines)))
	}
}

// requireEqualCPUs withdraws the verdict of a case that lacked CPUs in one run, and had more in the other.
func (l *caseLine) requireEqualCPUs(row *measured.Row, a, b int) {
	busy := row.Threads
	if row.Facts.Kind == measured.KindStore {
		busy++ // the vacuum
	}
	if a != b && busy > min(a, b) {
		l.Verdict, l.Why = undecided, fmt.Sprintf("the runs had %d and %d CPUs: measure both anew alike", a, b)
	}
}
