package verdict

import (
	"math"
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/rank"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
)

// HeapGrowth names the metric of a case with a long reader, in MiB.
const HeapGrowth = "heap-growth-MiB"

// readReader finds the case with the longest reader. Among several, it takes the one that needs the most memory.
func (d *decider) readReader() {
	held, most := rank.Case{}, []float64{0, math.Inf(1)}
	for _, b := range d.cases[Store] {
		for _, e := range b.Entries {
			heap, _ := e.Row.Metric(HeapGrowth)
			if need := []float64{scopeOf(d.Run, b).Most("hold"), heap}; slices.Compare(need, most) > 0 {
				held, most = b, need
			}
		}
	}
	if d.Reader = held.Row; held.Row == nil {
		return
	}
	free := slices.IndexFunc(d.cases[Store], func(b rank.Case) bool {
		_, holds := b.Row.Metric(oltp.RetainedVersions)
		return !holds && withoutReader(b.Row) == withoutReader(held.Row)
	})
	for _, l := range d.Lines {
		l.Held = held.Entries[l.Variant].Row
		if l.Held != nil && free >= 0 && d.cases[Store][free].Rates(l.Variant) != nil {
			median := func(b rank.Case) rank.Entry { // the samples of two cases are not paired
				return rank.Entry{Rates: rank.Series{stats.Summarize(b.Rates(l.Variant)).Median}}
			}
			l.Slowed = newFigure(d.Run, l.Variant, l.Variant, median(held), median(d.cases[Store][free]), held)
		}
	}
}

func withoutReader(row *measured.Row) string {
	name, _ := completeCase(row)
	name, _ = parameter.Cut(name, "hold")
	name, _ = parameter.Cut(name, "scan")
	return name
}

// Focus returns the verdict behind the first sentence, the short table and the main plot. For a sweep, that is the
// value with the longest reader. It is nil for another sweep, which has no single figure.
func (v *Verdict) Focus() *Verdict {
	if v == nil || !v.Swept {
		return v
	}
	for _, part := range v.Values {
		if v.Reader != nil && part.Reader != nil && part.Reader.FullName() == v.Reader.FullName() {
			return part
		}
	}
	return nil
}
