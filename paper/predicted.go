package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/report"
	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

func predictionVerbs() map[string]verb {
	return map[string]verb{
		"predicted": {"predicted WORKLOAD VARIANT@CORES[/VARIANT,...@CORES] [in=predict]: a rate, or its ratio to the best of others", (*engine).predicted},
		"reach":     {"reach WORKLOAD VARIANT,...: how far each is predicted to scale, in sentences", (*engine).reach},
		"scaling": {"scaling WORKLOAD VARIANT [in=main]: throughput with two threads over that with one", func(e *engine, c *call, s style) (value, error) {
			if err := c.want("a workload", "a variant"); err != nil {
				return value{}, err
			}
			key := fmt.Sprintf("ns %s %s in=%s threads=", c.args[0], c.args[1], cmp.Or(c.opt("in"), "main"))
			one, err := e.eval(key + "1")
			if err != nil {
				return value{}, err
			}
			two, err := e.eval(key + "2")
			v := numValue(2*one.num/two.num, s.number(2*one.num/two.num), one.from...)
			v.doubt = cmp.Or(one.doubt, two.doubt)
			return v, err
		}},
	}
}

// curves returns those of a workload in the prediction of a step.
func (e *engine) curves(in, workload string) ([]evidence.Curve, *file, error) {
	f, err := e.store.evidenceOf(in)
	if err != nil {
		return nil, nil, err
	}
	if f.evidence.Prediction == nil {
		return nil, nil, fmt.Errorf("%s is not a prediction", in)
	}
	var there []string
	for _, curves := range f.evidence.Prediction.Workloads() {
		if there = append(there, curves[0].Workload); curves[0].Workload == workload {
			return curves, f, nil
		}
	}
	return nil, nil, unknown("predicted workload", workload, there)
}

func (e *engine) predicted(c *call, s style) (value, error) {
	if err := c.want("a workload", "variants and cores"); err != nil {
		return value{}, err
	}
	curves, f, err := e.curves(cmp.Or(c.opt("in"), "predict"), c.args[0])
	if err != nil {
		return value{}, err
	}
	above, below, isRatio := strings.Cut(c.args[1], "/")
	rate, err := bestRate(curves, above)
	if err != nil || !isRatio {
		return numValue(rate, s.many(rate), f.path), err
	}
	other, err := bestRate(curves, below)
	return numValue(rate/other, s.number(rate/other), f.path), err
}

// reach returns the first sentence of xbench predict for some variants.
func (e *engine) reach(c *call, _ style) (value, error) {
	if err := c.want("a workload", "variants"); err != nil {
		return value{}, err
	}
	curves, f, err := e.curves("predict", c.args[0])
	if err != nil {
		return value{}, err
	}
	names, on := strings.Split(c.args[1], ","), scaling.Machine{Prediction: f.evidence.Prediction}
	for _, name := range names {
		i := slices.IndexFunc(curves, func(c evidence.Curve) bool { return c.Variant == name })
		if i < 0 {
			return value{}, fmt.Errorf("%s was not predicted on %s", name, c.args[0])
		}
		on.Curves = append(on.Curves, curves[i])
	}
	words := strings.Split(scaling.Answer(on), " ")
	for i, word := range words {
		if name := strings.TrimSuffix(word, ","); slices.Contains(names, name) {
			words[i] = format.Code(name) + word[len(name):]
		}
	}
	return textValue(strings.Join(words, " "), f.path), nil
}

// bestRate returns the highest rate among VARIANT,...@CORES.
func bestRate(curves []evidence.Curve, spec string) (best float64, err error) {
	names, at, _ := strings.Cut(spec, "@")
	cores, _ := strconv.Atoi(at) // no point has 0
	for name := range strings.SplitSeq(names, ",") {
		found := false
		for _, c := range curves {
			if p, ok := c.At(cores); ok && c.Variant == name {
				best, found = max(best, p.Rate), true
			}
		}
		if !found {
			return 0, fmt.Errorf("%s@%s was not predicted", name, at)
		}
	}
	return best, nil
}

// limitsTable has the limiting line of each variant on the first workload.
func limitsTable(_ *cells, f *file, _ *call, _ style) grid {
	all := f.evidence.Prediction.Workloads()
	if len(all) == 0 {
		return grid{}
	}
	longest := evidence.Longest(all[0])
	endsEarly := func(c evidence.Curve) bool { return len(c.Points) < len(longest.Points) }
	g := gridOf(report.LimitsTable(slices.DeleteFunc(slices.Clone(all[0]), endsEarly)))
	g.note = "Predicted for " + format.Code(longest.Workload) + ", not measured. Curves that end early are left out."
	return g
}

// errorsTable has the errors by published benchmark, and those of the run.
func errorsTable(_ *cells, f *file, _ *call, _ style) grid {
	g := grid{head: []string{"machine", "benchmark", "worst case", "cases", "median error", "worst case: predicted / measured"}, align: "lll"}
	add := func(machine string, groups []evidence.Cases, name func(evidence.Case) string) {
		for _, cases := range groups {
			worst := cases.ByFactor()[0]
			where := format.Plural(worst.Threads, "thread")
			if machine == "result file" {
				where = format.Code(worst.Subject) + " on " + format.Code(worst.Workload)
			}
			g.rows = append(g.rows, []string{machine, name(worst), where, strconv.Itoa(len(cases)), format.RoundPercent(cases.MedianError()), format.Fixed(worst.Predicted/worst.Measured, 2)})
		}
	}
	v := f.evidence.Validation
	for _, t := range v.Published {
		name := func(c evidence.Case) string { return format.Code(family(c.Workload)) }
		add(t.Machine.Name, t.Judged().GroupBy(name), name)
	}
	if v.Run != nil {
		add("result file", []evidence.Cases{v.Run.Judged()}, func(evidence.Case) string { return "all variants" })
		if busy := v.Run.BusyLocks; len(busy) > 0 {
			add("result file", []evidence.Cases{busy}, func(evidence.Case) string { return "busy locks, unpinned" })
		}
	}
	return g
}

// family returns the first two words of a published benchmark's name, such as go-rwmutex.
func family(benchmark string) string {
	words := strings.Split(benchmark, "-")
	return strings.Join(words[:min(2, len(words))], "-")
}
