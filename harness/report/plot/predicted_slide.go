package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// coincide is the ratio within which two predicted curves become one line of a slide.
const coincide = 1.05

// predictedSlide returns page with one machine, few lines and little text.
func predictedSlide(page Chart, f *evidence.File, looks map[string]look) *Chart {
	m := scaling.Lead(f, page.Workload)
	c := &page
	c.title, c.subtitle, c.columns = "PREDICTED "+scaling.Conditions(m)+": "+scaling.Finding(m), "throughput; higher is better", 1
	c.yLabel = "million " + m.Curves[0].Unit + "s per second"
	lines, others := merged(predictedLines(m, looks))
	c.panels = []panel{{lines: append([]line{ideal(m)}, lines...)}}
	c.tickCores(evidence.Longest(m.Curves).Last().Cores)

	c.caption = []string{"PREDICTED, not measured. Shading marks the error band.", scaling.UpperLimit}
	if c.hasHollow() {
		c.caption[0] += " ? marks a figure that did not settle."
	}
	c.caption = append(c.caption, others...)
	if left := len(scaling.Machines(m.Prediction, c.Workload)[0].Curves) - len(m.Curves); left > 0 {
		c.caption[0] += " The report has " + format.Plural(left, "further variant") + "."
	}
	var shown []string
	for _, curve := range m.Curves {
		if shown = append(shown, curve.Variant); curve.Remark() != "" {
			c.caveat(curve.Variant + " is hypothetical, as this machine lacks its clock.")
		}
	}
	hidden := func(w evidence.Withheld) bool { // a variant without any figure is named, as it would be missed
		return !slices.Contains(shown, w.Variant) && slices.Contains(m.Variants(), w.Variant)
	}
	gaps := evidence.Prediction{Withheld: slices.DeleteFunc(slices.Clone(m.Withheld), hidden)}
	for _, sentence := range slices.Concat(gaps.Gaps(c.Workload), f.Designs.Notes(shown)) {
		c.caveat(sentence)
	}
	var failed []string
	for _, x := range f.Prediction.Failures {
		failed = append(failed, x.Variant)
	}
	noteFailed(c, slices.Compact(slices.Sorted(slices.Values(failed))))
	return c
}

// ideal returns the line of a manager that costs nothing. Without work, each core is as fast as the fastest first point.
func ideal(m scaling.Machine) line {
	l, perCore := line{name: "ideal", look: look{color: pale, dashes: []vg.Length{1, 2}}}, 0.0
	for _, c := range m.Curves {
		if perCore = max(perCore, c.Points[0].Rate/float64(c.Points[0].Cores)); c.Work > 0 {
			perCore = 1 / c.Work.Seconds()
		}
	}
	for _, p := range evidence.Longest(m.Curves).Points {
		pt := single(perCore*float64(p.Cores)/1e6, false, "")
		pt.x = float64(p.Cores)
		l.points = append(l.points, pt)
	}
	return l
}

// merged gives the first of several coinciding lines the names of all. Names that would make the label too long go
// into a sentence for the caption.
func merged(lines []line) (list []line, caption []string) {
	const longestLabel = 32
	var others [][]string
	near := func(a, b point) bool {
		return math.Abs(math.Log(a.y/b.y)) <= math.Log(coincide) && a.hollow == b.hollow
	}
	for _, l := range lines {
		same := func(first line) bool {
			return first.remark == l.remark && slices.EqualFunc(first.points, l.points, near)
		}
		if i := slices.IndexFunc(list, same); i >= 0 {
			others[i] = append(others[i], l.name)
		} else {
			list, others = append(list, l), append(others, nil)
		}
	}
	for i, l := range list {
		list[i].name = strings.Join(append([]string{l.name}, others[i]...), ", ")
		if len(list[i].name) > longestLabel && len(others[i]) > 0 {
			list[i].name = fmt.Sprint(l.name, " and ", len(others[i]), " more")
			caption = append(caption, "The line of "+l.name+" also stands for "+format.List(others[i], "and")+".")
		}
	}
	return list, caption
}
