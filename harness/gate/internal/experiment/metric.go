package experiment

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/internal/format"
)

// A Unit says how to judge a custom metric, as a Unit line of the Go benchmark data format does.
type Unit struct {
	Better Direction `json:"better,omitempty"`
	Exact  bool      `json:"exact,omitempty"` // the threshold does not apply
}

// A Direction says which values of a metric are better. Without one, a metric is only shown.
type Direction string

// The values of a Direction.
const (
	Lower  Direction = "lower"
	Higher Direction = "higher"
)

// A Metric compares the two sides on MB/s or on a value of testing.B.ReportMetric.
type Metric struct {
	Unit    string    `json:"unit"`
	A       *float64  `json:"a"` // the median of each side; nil if it reports no finite value
	B       *float64  `json:"b"`
	Better  Direction `json:"better,omitempty"`
	Verdict Verdict   `json:"verdict,omitempty"` // empty if the metric is not judged
}

// String says how the metric changed.
func (m Metric) String() string {
	text := func(value *float64) string {
		if value == nil {
			return "no"
		}
		return format.Significant(*value, 12) // hides the error of a median
	}
	return fmt.Sprintf("%s → %s %s", text(m.A), text(m.B), m.Unit)
}

// sliceOf converts a result line.
func sliceOf(m benchout.Metrics) Slice {
	var custom []string
	for _, unit := range slices.Sorted(maps.Keys(m)) {
		if value := m[unit]; !slices.Contains([]string{"ns/op", "B/op", "allocs/op", "co-run"}, unit) && finite(value) {
			custom = append(custom, plain(value)+" "+unit)
		}
	}
	s := Slice{Allocs: m["allocs/op"], Bytes: m["B/op"], Metrics: strings.Join(custom, "\t")}
	if finite(m["ns/op"]) {
		s.Nanoseconds = m["ns/op"]
	}
	return s
}

func finite(x float64) bool  { return !math.IsNaN(x) && !math.IsInf(x, 0) }
func plain(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }

func (s Slice) custom() benchout.Metrics {
	if s.Metrics == "" {
		return nil
	}
	return benchout.ParseMetrics("\t" + s.Metrics)
}

// medians compares the samples on every custom metric.
func medians(samples [2][]Slice) (all []Metric) {
	values := map[string][2][]float64{}
	for side := range samples {
		for _, s := range samples[side] {
			for unit, value := range s.custom() {
				both := values[unit]
				both[side] = append(both[side], value)
				values[unit] = both
			}
		}
	}
	middle := func(xs []float64) *float64 {
		if len(xs) == 0 {
			return nil
		}
		return new(median(xs))
	}
	for _, unit := range slices.Sorted(maps.Keys(values)) {
		all = append(all, Metric{Unit: unit, A: middle(values[unit][A]), B: middle(values[unit][B])})
	}
	return all
}

// metrics judges the custom metrics that have a direction, and sets out.Metrics.
func (a assessment) metrics(out *Report) (findings []finding) {
	b := a.subject
	if !a.final && len(b.Units) == 0 {
		return nil
	}
	out.Metrics = medians(bySide(complete(slices.Concat(b.First, b.Confirming))))
	long := medians(bySide(complete(b.Long.Blocks)))
	for i, m := range out.Metrics {
		unit, judged := b.Units[m.Unit]
		if !judged {
			continue
		}
		steady := m
		if k := slices.IndexFunc(long, func(l Metric) bool { return l.Unit == m.Unit }); k >= 0 {
			steady = long[k]
		}
		f := a.metric(out, unit, m, steady)
		if f.status == LongDecided {
			m = steady
		}
		m.Better, m.Verdict = unit.Better, f.verdict
		out.Metrics[i], findings = m, append(findings, f)
	}
	return findings
}

func (a assessment) metric(out *Report, unit Unit, short, long Metric) finding {
	b, name := a.subject, short.Unit
	if short.B == nil {
		return finding{verdict: Error, reason: "the working tree no longer reports a finite " + name + skipHint}
	}
	first, firstOK := unit.asTimes(name, b.First)
	confirming, confirmingOK := unit.asTimes(name, b.Confirming)
	steady, steadyOK := unit.asTimes(name, b.Long.Blocks)
	if !firstOK || !confirmingOK || !steadyOK {
		return finding{verdict: Inconclusive, reason: "some samples lack a finite " + name}
	}
	report := a.short(&Subject{Benchmark: b.Benchmark, First: first, Confirming: confirming})
	report.Reason = map[Verdict]string{Fail: "worse: " + short.String(), Inconclusive: "undecided: " + short.String()}[report.Verdict]
	xs := new(Report).clean(steady)
	a.removeOnce(out, report.First, Unit{Better: unit.Better}.worsening(*long.A, *short.A), xs)
	v := a.rule.vote(report, xs)
	v.figures = longAndShort(long.String(), short.String())
	return a.check(report, v)
}

// asTimes returns blocks whose [Block.X] says how much worse a metric is on side B, so that the
// tests of the time apply to it. It fails if a sample lacks the metric.
func (u Unit) asTimes(name string, blocks []Block) ([]Block, bool) {
	blocks = slices.Clone(blocks)
	for i := range blocks {
		block := &blocks[i]
		var sums [2]float64
		for k, s := range block.Slices {
			value, ok := s.custom()[name]
			if !ok {
				return nil, false
			}
			sums[block.Side(k)] += value
		}
		times := [2]float64{A: 1, B: u.worsening(sums[A], sums[B])}
		block.Slices = slices.Clone(block.Slices)
		for k := range block.Slices {
			block.Slices[k].Nanoseconds = times[block.Side(k)]
		}
	}
	return blocks, true
}

// worsening returns the factor by which b is worse than a. Exchanging them inverts it, also for
// zero and negative values, so the signs of equal builds stay fair coins.
func (u Unit) worsening(a, b float64) float64 {
	const most = 1e6
	if u.Better == Higher {
		a, b = b, a
	}
	if a == b {
		return 1
	}
	factor := min(1+math.Abs(b-a)/min(math.Abs(a), math.Abs(b)), most)
	if u.Exact {
		factor = most
	}
	return math.Pow(factor, float64(cmp.Compare(b, a)))
}
