package compare

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// unpairedLine judges one metric of one case.
func (c *comparison) unpairedLine(name string, m metric, a, b []sample, test rankSum) caseLine {
	va, vb := valuesOf(a, m.unit), valuesOf(b, m.unit)
	l := caseLine{
		Row: name, Workload: a[0].name, Package: cmp.Or(a[0].pkg, b[0].pkg), N: min(len(va), len(vb)), Verdict: undecided,
		AllocsA: medianOf(a, "allocs/op"), AllocsB: medianOf(b, "allocs/op"),
		Bytes: &[2]float64{medianOf(a, "B/op"), medianOf(b, "B/op")},
	}
	if m.unit != "ns/op" {
		l.Row, l.Unit = name+" ("+m.unit+")", m.unit
	}
	if len(va) > 0 {
		l.A = medianOf(a, m.unit)
	}
	if len(vb) > 0 {
		l.B = medianOf(b, m.unit)
	}
	if l.N > 0 && min(slices.Min(va), slices.Min(vb)) >= leastPositive {
		if m.exact {
			l.Ratio, l.Lo, l.Hi = l.B/l.A, slices.Min(vb)/slices.Max(va), slices.Max(vb)/slices.Min(va)
		} else {
			l.Ratio, l.Lo, l.Hi = test.estimate(va, vb)
			l.Lag = worse(lag(va), lag(vb))
		}
	}
	switch need, margin, missing := test.need(), 1+c.Margin, m.whyMissing(a, b); {
	case missing != "":
		l.Lo, l.Hi, l.Why = 0, 0, missing
	case l.N < need && !m.exact:
		l.Lo, l.Hi = 0, 0
		l.Why = fmt.Sprintf("need at least %d samples of each side, have %d; run go test with -count %d", need, l.N, max(need, 10))
	case l.Ratio == 0:
		l.Verdict, l.Why = m.judgeWithoutRatio(va, vb)
	case l.Lo > margin:
		l.Verdict, l.Why = m.judgeChange(+1)
	case l.Hi < 1/margin:
		l.Verdict, l.Why = m.judgeChange(-1)
	case l.Lo >= 1/margin && l.Hi <= margin:
		l.Verdict = same
	case m.exact:
		l.Why = "the unit is declared exact, but its values vary; remove assume=exact"
	default:
		l.Why = fmt.Sprintf("the interval crosses the margin of %.6g %%; run go test with a higher -count", 100*c.Margin)
	}
	return l
}

// whyMissing explains why a sample lacks the metric. It returns "" if none does.
func (m metric) whyMissing(a, b []sample) string {
	var problems []string
	remedy := "fix it"
	for i, side := range [][]sample{a, b} {
		if at := slices.IndexFunc(side, func(s sample) bool { return s.problem != "" }); at >= 0 {
			problems = append(problems, fmt.Sprintf("%s in %c", side[at].problem, "AB"[i]))
		} else if n := len(valuesOf(side, m.unit)); n < len(side) {
			problems = append(problems, fmt.Sprintf("has no readable %s in %c", m.unit, "AB"[i]))
			if n == 0 && m.unit == "ns/op" {
				remedy = "give another unit a line such as \"Unit NAME better=lower\""
			}
		}
	}
	if len(problems) == 0 {
		return ""
	}
	return "it " + format.List(problems, "and") + "; " + remedy + ", or select other cases with -row"
}

// judgeChange judges a rise (+1) or a fall (-1) beyond the margin.
func (m metric) judgeChange(sign int) (v change, why string) {
	switch m.better {
	case 0:
		return undecided, "the value changed; add better=lower or better=higher to its Unit line"
	case sign:
		return faster, ""
	}
	return slower, ""
}

// judgeWithoutRatio judges samples with values that are not positive. A change to, from or
// across zero exceeds every margin.
func (m metric) judgeWithoutRatio(a, b []float64) (v change, why string) {
	switch minA, maxA, minB, maxB := slices.Min(a), slices.Max(a), slices.Min(b), slices.Max(b); {
	case min(minA, minB) == max(maxA, maxB):
		return same, ""
	case maxA <= 0 && minB >= 0 && maxA < minB:
		return m.judgeChange(+1)
	case maxB <= 0 && minA >= 0 && maxB < minA:
		return m.judgeChange(-1)
	}
	return undecided, "zero or negative values have no ratio; remove the Unit line, or select other cases with -row"
}
