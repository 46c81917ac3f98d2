package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// Outputs compares the ns/op of two outputs of go test -bench. The runs are unpaired and have no
// reference cases, so a case is [Slower] or [Faster] only if its whole interval lies beyond the
// margin. Options.Across and Options.Disturbed do not apply. The error wraps [ErrMachines] or
// [ErrNothing].
func Outputs(a, b *Output, o Options) (*Comparison, error) {
	c := &Comparison{GoTest: true, Confidence: o.Confidence, Margin: o.Margin, Warnings: []string{
		"The runs are unpaired: a change in machine load between them looks like a change in the code. For paired measurements use xbench gate -pkg.",
	}}
	if err := c.sameMachine(a, b); err != nil {
		return nil, err
	}
	for i, out := range []*Output{a, b} {
		seen := map[string]bool{}
		for _, problem := range out.problems {
			if !seen[problem] {
				c.Problems = append(c.Problems, fmt.Sprintf("%c: %s", "AB"[i], problem))
			}
			seen[problem] = true
		}
	}
	pkg := func(s sample) string { return s.pkg }
	packages := slices.Compact(append(a.distinct(pkg), b.distinct(pkg)...))
	namesA, rowsA := a.rows(len(packages) > 1, o)
	namesB, rowsB := b.rows(len(packages) > 1, o)
	var common []string
	for _, name := range namesA {
		if rowsB[name] == nil {
			c.OnlyA = append(c.OnlyA, name)
		} else {
			common = append(common, name)
		}
	}
	c.OnlyB = slices.DeleteFunc(namesB, func(name string) bool { return rowsA[name] != nil })
	if len(common) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrNothing, format.Line(c.whyNothing()))
	}
	c.Each = o.Share(len(common)).Confidence
	test := newRankSum(c.Each)
	units := map[string]bool{}
	for _, name := range common {
		c.Lines = append(c.Lines, c.unpairedLine(name, rowsA[name], rowsB[name], test))
		for _, s := range slices.Concat(rowsA[name], rowsB[name]) {
			for unit := range s.values {
				units[unit] = true
			}
		}
	}
	delete(units, "ns/op")
	if len(units) > 0 {
		c.Warnings = append(c.Warnings, "Only ns/op is compared. Not compared: "+strings.Join(slices.Sorted(maps.Keys(units)), ", ")+".")
	}
	c.warnDependent()
	return c, nil
}

func (c *Comparison) whyNothing() string {
	switch {
	case len(c.OnlyA)+len(c.OnlyB) == 0:
		return "no benchmark matches -row"
	case len(c.Problems) > 0:
		return c.Problems[0] + "; fix that and run go test again"
	}
	return fmt.Sprintf("A has %s, B has %s; run the same benchmarks with the same -cpu",
		cmp.Or(format.First(c.OnlyA, 1), "none"), cmp.Or(format.First(c.OnlyB, 1), "none"))
}

// sameMachine fills in the machine of each side, and fails if any two samples disagree on it.
func (c *Comparison) sameMachine(a, b *Output) error {
	var ofA, ofB, unknown []string
	for i, key := range machineKeys {
		field := func(s sample) string { return s.machine[i] }
		x, y := a.distinct(field), b.distinct(field)
		if len(slices.Compact(slices.Concat(x, y))) > 1 {
			return fmt.Errorf("%w: %s is %q in A and %q in B", ErrMachines, key, strings.Join(x, ", "), strings.Join(y, ", "))
		}
		if len(x) == 0 || len(y) == 0 {
			unknown = append(unknown, key)
		}
		ofA, ofB = append(ofA, x...), append(ofB, y...)
	}
	c.A.Machine, c.B.Machine = strings.Join(ofA, " "), strings.Join(ofB, " ")
	if len(unknown) > 0 {
		c.Warnings = append(c.Warnings, "The machines may differ: a file has no "+format.List(unknown, "or")+" line.")
	}
	return nil
}

// distinct returns the nonempty values of a field, sorted.
func (out *Output) distinct(field func(sample) string) []string {
	set := map[string]bool{}
	for _, s := range out.samples {
		set[field(s)] = true
	}
	delete(set, "")
	return slices.Sorted(maps.Keys(set))
}

// rows groups the selected samples by benchmark, in order of appearance.
func (out *Output) rows(withPackage bool, o Options) (names []string, rows map[string][]sample) {
	rows = map[string][]sample{}
	for _, s := range out.samples {
		short := cmp.Or(strings.TrimPrefix(s.name, "Benchmark"), s.name)
		name, full := short, s.pkg+"."+short
		if o.Rows != nil && !slices.ContainsFunc([]string{short, s.name, full}, o.Rows.MatchString) {
			continue
		}
		if withPackage && s.pkg != "" {
			name = full
		}
		if rows[name] == nil {
			names = append(names, name)
		}
		rows[name] = append(rows[name], s)
	}
	return names, rows
}

func (c *Comparison) unpairedLine(name string, a, b []sample, test rankSum) Line {
	va, vb := valuesOf(a, "ns/op"), valuesOf(b, "ns/op")
	l := Line{
		Row: name, Workload: a[0].name, Package: cmp.Or(a[0].pkg, b[0].pkg), N: min(len(va), len(vb)), Verdict: Undecided,
		A: max(0, medianOf(a, "ns/op")), B: max(0, medianOf(b, "ns/op")),
		AllocsA: medianOf(a, "allocs/op"), AllocsB: medianOf(b, "allocs/op"),
		Bytes: &[2]float64{medianOf(a, "B/op"), medianOf(b, "B/op")},
	}
	if l.N > 0 {
		l.Ratio, l.Lo, l.Hi = test.estimate(va, vb)
		l.Lag = worse(lag(va), lag(vb))
	}
	var problems []string
	for i, side := range [][]sample{a, b} {
		if at := slices.IndexFunc(side, func(s sample) bool { return s.problem != "" }); at >= 0 {
			problems = append(problems, fmt.Sprintf("%s in %c", side[at].problem, "AB"[i]))
		}
	}
	switch need, margin := test.need(), 1+c.Margin; {
	case len(problems) > 0:
		l.Lo, l.Hi = 0, 0
		l.Why = "it " + format.List(problems, "and") + "; fix it, or select other cases with -row"
	case l.N < need:
		l.Lo, l.Hi = 0, 0
		l.Why = fmt.Sprintf("need at least %d samples of each side, have %d; run go test with -count %d", need, l.N, max(need, 10))
	case l.Lo > margin:
		l.Verdict = Slower
	case l.Hi < 1/margin:
		l.Verdict = Faster
	case l.Lo >= 1/margin && l.Hi <= margin:
		l.Verdict = Same
	default:
		l.Why = fmt.Sprintf("the interval crosses the margin of %.6g %%; run go test with a higher -count", 100*c.Margin)
	}
	return l
}

func valuesOf(samples []sample, unit string) (values []float64) {
	for _, s := range samples {
		if v, ok := s.values[unit]; ok {
			values = append(values, v)
		}
	}
	return values
}

// medianOf returns -1 if no sample has the unit.
func medianOf(samples []sample, unit string) float64 {
	values := valuesOf(samples, unit)
	if len(values) == 0 {
		return -1
	}
	return stats.Summarize(values).Median
}
