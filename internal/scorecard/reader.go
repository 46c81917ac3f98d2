package scorecard

import (
	"fmt"
	"math"
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
	"xidlab/internal/parameter"
	"xidlab/internal/rank"
)

// A long reader mainly costs memory, so the verdict and the table of such a run lead with that.

// HeapGrowth names the metric of a case with a long reader, in MiB.
const HeapGrowth = "heap-growth-MiB"

// held returns the case with the longest reader, or nil. Among several, it is the one that needs the most memory.
func (c *Card) held() (found *rank.Case) {
	most := []float64{0, math.Inf(1)}
	for i, b := range c.cases[Store] {
		value, _ := b.Row.Param("hold")
		hold, _ := parameter.Number(value)
		for _, e := range b.Entries {
			if heap, _ := e.Row.Metric(HeapGrowth); slices.Compare([]float64{hold, heap}, most) > 0 {
				found, most = &c.cases[Store][i], []float64{hold, heap}
			}
		}
	}
	return found
}

// metric words a figure of l in the case. The memory cap makes it a lower bound.
func metric(b *rank.Case, l *Line, name string, text func(float64) string) string {
	row := b.Entries[l.Variant].Row
	if row == nil {
		return Missing
	}
	switch x, ok := row.Metric(name); {
	case !ok:
		return Missing
	case slices.ContainsFunc(row.Slices, func(s result.Slice) bool { return s.Capped }):
		return "≥" + text(x)
	default:
		return text(x)
	}
}

func heapGrowth(b *rank.Case, l *Line) string {
	return metric(b, l, HeapGrowth, func(mib float64) string { return format.Digits(mib) + " MiB" })
}

func oldVersions(b *rank.Case, l *Line) string {
	return metric(b, l, oltp.RetainedVersions, func(n float64) string { return format.Compact(int(n)) })
}

// perVariant joins what figure says about the variant of the headline and the baseline. It is "" if both lack one.
func (c *Card) perVariant(figure func(*Line) string) string {
	var parts []string
	for _, l := range []*Line{c.challenger(), c.Line(c.Baseline)} {
		if l != nil && figure(l) != Missing {
			parts = append(parts, figure(l)+" with "+l.Variant)
		}
	}
	return format.List(parts, "and")
}

// memory returns a clause about the long reader, or "".
func (c *Card) memory() string {
	b := c.held()
	if b == nil {
		return ""
	}
	hold, _ := b.Row.Param("hold")
	if len(c.cases[Store]) > 1 {
		hold += " beside " + b.Row.FullName()
	}
	if growth := c.perVariant(func(l *Line) string { return heapGrowth(b, l) }); growth != "" {
		return fmt.Sprintf("a reader that stays open for %s grows the heap by %s", hold, growth)
	}
	return ""
}

// readerCost compares the throughput beside the long reader with that of the same mix without it, if c has both.
func (c *Card) readerCost() string {
	mix := func(b rank.Case) string {
		name, _ := completeCase(b.Row)
		name, _ = parameter.Cut(name, "hold")
		name, _ = parameter.Cut(name, "scan")
		return name
	}
	held := c.held()
	if held == nil || c.focus() == nil {
		return ""
	}
	for _, free := range c.cases[Store] {
		if _, holds := free.Row.Metric(oltp.RetainedVersions); holds || mix(free) != mix(*held) {
			continue
		}
		return "That reader changes the throughput by about " + c.focus().perVariant(func(l *Line) string {
			with, without := held.Rates(l.Variant), free.Rates(l.Variant)
			if with == nil || without == nil {
				return Missing
			}
			return fmt.Sprintf("%+.0f%%", 100*(stats.Summarize(with).Median/stats.Summarize(without).Median-1))
		}) + "."
	}
	return ""
}
