package compare

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/perf/benchfmt"
	"golang.org/x/perf/benchunit"
)

// Other lines that start with "Unit" are prose, or metadata that does not affect a verdict.
var unitLine = regexp.MustCompile(`^Unit\s.*\b(?i:better|assume)\s*[=:]|^Unit\s+\S+\s+(?:better|assume)\b`)

var unitValues = map[string][]string{"better": {"lower", "higher"}, "assume": {"exact", "nothing"}}

// A metric is a unit that is judged.
type metric struct {
	unit   string
	better int // +1 if higher is better, -1 if lower is, 0 if unknown
	exact  bool
}

// declareUnit reads a Unit line.
func (p *outputParser) declareUnit(text string) {
	p.reader.Reset(strings.NewReader(text), "")
	for p.reader.Scan() {
		u, ok := p.reader.Result().(*benchfmt.UnitMetadata)
		if !ok || unitValues[strings.ToLower(u.Key)] != nil && !slices.Contains(unitValues[u.Key], u.Value) {
			p.complainOf(text, "cannot use a Unit line: give a unit one of better=lower|higher and one of assume=exact|nothing")
		}
	}
	p.units = p.reader.Units()
}

// mergeUnits returns the Unit lines of both files, and records contradictions as problems.
func (c *comparison) mergeUnits(a, b *testOutput) benchfmt.UnitMetadataMap {
	units := benchfmt.UnitMetadataMap{}
	maps.Copy(units, b.units)
	var conflicts []string
	for key, x := range a.units {
		if y := units[key]; y != nil && y.Value != x.Value && unitValues[key.Key] != nil {
			conflicts = append(conflicts, fmt.Sprintf("B: unit %s has %s=%s, but %s in A: make the Unit lines agree", y.OrigUnit, key.Key, y.Value, x.Value))
		}
		units[key] = x
	}
	c.Problems = append(c.Problems, sortedSet(conflicts)...)
	return units
}

func isDeclared(units benchfmt.UnitMetadataMap, unit string) bool {
	return units.Get(unit, "better") != nil || isExact(units, unit)
}

func isExact(units benchfmt.UnitMetadataMap, unit string) bool {
	u := units.Get(unit, "assume")
	return u != nil && u.Value == "exact"
}

// metricsOf returns the metrics to judge for one case, time first, and its other units.
// A case without any metric gets time, so that it is reported as undecided.
func metricsOf(samples []sample, units benchfmt.UnitMetadataMap) (judged []metric, others []string) {
	present := map[string]float64{}
	for _, s := range samples {
		maps.Copy(present, s.values)
	}
	of := func(unit string) metric { return metric{unit, units.GetBetter(unit), isExact(units, unit)} }
	seen := map[string]bool{}
	for _, unit := range slices.Sorted(maps.Keys(present)) {
		switch _, base := benchunit.Tidy(1, unit); {
		case unit == "ns/op":
			judged = slices.Insert(judged, 0, of(unit))
		case !isDeclared(units, unit):
			others = append(others, unit)
		case !seen[base]:
			judged, seen[base] = append(judged, of(unit)), true
		}
	}
	if len(judged) == 0 {
		judged = []metric{of("ns/op")}
	}
	return judged, others
}

// value returns the sample's measurement in the unit, converting between scales such as MB/s and B/s.
func (s sample) value(unit string) (float64, bool) {
	if v, ok := s.values[unit]; ok {
		return v, true
	}
	scale, base := benchunit.Tidy(1, unit)
	for printed, v := range s.values {
		if v, printedBase := benchunit.Tidy(v, printed); printedBase == base {
			return v / scale, true
		}
	}
	return 0, false
}
