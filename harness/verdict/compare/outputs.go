package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/perf/benchfmt"

	"xidlab/internal/format"
	"xidlab/internal/limit"
	"xidlab/internal/stats"
)

// twoOutputs compares two outputs of go test -bench by time, and by each unit that a Unit line gives a
// direction or declares exact; [slower] then means worse. The runs are unpaired and have no
// reference cases, so a case is [slower] or [faster] only if its whole interval lies beyond the
// margin. Options.Across and Options.Disturbed do not apply. The error wraps [errMachines] or
// [errNothing].
func twoOutputs(a, b *testOutput, o Options) (*comparison, error) {
	c := &comparison{GoTest: true, Confidence: o.confidence, Margin: o.Margin, Warnings: []string{
		"The runs are unpaired: a change in machine load between them looks like a change in the code. For paired measurements use xbench gate -pkg.",
	}}
	if err := c.sameMachine(a, b); err != nil {
		return nil, err
	}
	for i, out := range []*testOutput{a, b} {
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
	keys, err := c.separatingKeys(a, b, len(packages) > 1)
	if err != nil {
		return nil, err
	}
	namesA, rowsA := a.rows(len(packages) > 1, keys, o)
	namesB, rowsB := b.rows(len(packages) > 1, keys, o)
	separated := ""
	if all := sortedSet(slices.Concat(slices.Collect(maps.Values(keys))...)); len(all) > 0 {
		separated = "separated by " + format.First(all, 5) + "; to pool them, remove these configuration lines"
		c.Warnings = append(c.Warnings, "Results are "+separated+".")
	}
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
		return nil, fmt.Errorf("%w: %s", errNothing, format.Line(c.whyNothing(separated)))
	}
	c.judgeCases(common, rowsA, rowsB, c.mergeUnits(a, b), o)
	c.warnDependent()
	return c, nil
}

// separatingKeys returns the configuration keys that divide each benchmark into cases.
func (c *comparison) separatingKeys(a, b *testOutput, withPackage bool) (map[string][]string, error) {
	namesA, rowsA := a.rows(withPackage, nil, Options{})
	namesB, rowsB := b.rows(withPackage, nil, Options{})
	keys := map[string][]string{}
	var ignored []string
	var settings int64 // each changed key counts once for a benchmark, and each separating key once for a sample
	for _, name := range sortedSet(append(namesA, namesB...)) {
		ofA, ofB := rowsA[name], rowsB[name]
		changed := sortedSet(append(a.changedKeys(ofA), b.changedKeys(ofB)...))
		separating, logged := varyingKeys(changed, a, b, ofA, ofB)
		keys[name], ignored = separating, append(ignored, logged...)
		settings += int64(len(changed)) + int64(len(separating))*int64(len(ofA)+len(ofB))
		if err := limit.Settings.Check(settings); err != nil {
			return nil, err
		}
	}
	if len(ignored) > 0 {
		c.Warnings = append(c.Warnings, "Keys read as printed text, whose results are pooled: "+format.First(sortedSet(ignored), 5)+".")
	}
	return keys, nil
}

// judgeCases adds a line for each metric of the named cases.
func (c *comparison) judgeCases(names []string, a, b map[string][]sample, units benchfmt.UnitMetadataMap, o Options) {
	metrics := map[string][]metric{}
	var unjudged []string
	intervals := 0
	for _, name := range names {
		judged, others := metricsOf(slices.Concat(a[name], b[name]), units)
		metrics[name], unjudged = judged, append(unjudged, others...)
		for _, m := range judged {
			if !m.exact {
				intervals++
			}
		}
	}
	c.Each = o.share(intervals).confidence
	test := newRankSum(c.Each)
	for _, name := range names {
		for _, m := range metrics[name] {
			c.Lines = append(c.Lines, c.unpairedLine(name, m, a[name], b[name], test))
		}
	}
	if len(unjudged) > 0 {
		c.Warnings = append(c.Warnings, "Not compared: "+strings.Join(sortedSet(unjudged), ", ")+`. To judge a unit, add a line such as "Unit NAME better=lower".`)
	}
}

func (c *comparison) whyNothing(separated string) string {
	remedy := "run the same benchmarks with the same -cpu"
	switch {
	case len(c.OnlyA)+len(c.OnlyB) == 0:
		return "no benchmark matches -row"
	case len(c.Problems) > 0:
		return c.Problems[0] + "; fix that and run go test again"
	case separated != "":
		remedy = "results are " + separated
	}
	return fmt.Sprintf("A has %s, B has %s; %s",
		cmp.Or(format.First(c.OnlyA, 1), "none"), cmp.Or(format.First(c.OnlyB, 1), "none"), remedy)
}

// sameMachine fills in the machine of each side, and fails if any two samples disagree on it.
func (c *comparison) sameMachine(a, b *testOutput) error {
	var ofA, ofB, unknown []string
	for i, key := range machineKeys {
		field := func(s sample) string { return s.machine[i] }
		x, y := a.distinct(field), b.distinct(field)
		if len(slices.Compact(slices.Concat(x, y))) > 1 {
			return fmt.Errorf("%w: %s is %q in A and %q in B", errMachines, key, strings.Join(x, ", "), strings.Join(y, ", "))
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
func (out *testOutput) distinct(field func(sample) string) []string {
	set := map[string]bool{}
	for _, s := range out.samples {
		set[field(s)] = true
	}
	delete(set, "")
	return slices.Sorted(maps.Keys(set))
}

// rows groups the selected samples by benchmark and by its keys, in order of appearance.
func (out *testOutput) rows(withPackage bool, keys map[string][]string, o Options) (names []string, rows map[string][]sample) {
	rows = map[string][]sample{}
	for _, s := range out.samples {
		short := cmp.Or(strings.TrimPrefix(s.name, "Benchmark"), s.name)
		name, full := short, s.pkg+"."+short
		if withPackage && s.pkg != "" {
			name = full
		}
		label := out.label(s, keys[name])
		name += label
		if o.Rows != nil && !slices.ContainsFunc([]string{short, s.name, full, short + label, s.name + label, full + label}, o.Rows.MatchString) {
			continue
		}
		if rows[name] == nil {
			names = append(names, name)
		}
		rows[name] = append(rows[name], s)
	}
	return names, rows
}

func valuesOf(samples []sample, unit string) (values []float64) {
	for _, s := range samples {
		if v, ok := s.value(unit); ok {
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
