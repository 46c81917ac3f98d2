package render

import (
	"fmt"
	"io"

	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Prediction prints a table of predicted throughput for each workload of f.
func Prediction(w io.Writer, f *evidence.File) {
	p := f.Prediction
	for _, m := range scaling.Leads(f) {
		fmt.Fprint(w, format.Paragraph("", 2, scaling.Answer(m)))
	}
	if len(p.Others) > 0 {
		fmt.Fprint(w, format.Paragraph("", 2, "The tables below have all variants, and machines whose curves can differ."))
	}
	if len(p.Curves) > 0 {
		fmt.Fprintln(w, format.Paragraph("", 2, scaling.Scope))
	}
	fmt.Fprint(w, format.Paragraph("", 2, "PREDICTED, not measured. "+p.Describe()))
	for _, curves := range p.Workloads() {
		scaling.WriteRates(w, p, curves)
		if x, ok := p.Crossover(curves); ok && curves[0].Work == 0 {
			fmt.Fprint(w, format.Paragraph("", 2, x.Sentence(func(name string) string { return name })))
		}
	}
	for _, other := range p.Others {
		fmt.Fprint(w, "\n", format.Paragraph("", 2, other.Describe()))
		for _, curves := range other.Workloads() {
			scaling.WriteRates(w, other, curves)
		}
	}
	fmt.Fprintln(w)
	for _, sentence := range f.PredictionCaveats() {
		fmt.Fprint(w, format.Paragraph("", 2, sentence))
	}
}

// Validation prints the errors of the simulated machine, and whether they meet their targets.
func Validation(w io.Writer, v *evidence.Validation) {
	fmt.Fprint(w, format.Paragraph("", 2, "Published measurements by Travis Downs (concurrency-hierarchy-bench), Andrey Pechkurov "+
		"(xsync) and Caleb Spare (percpu). For each chip, the model is fitted on up to 4 threads and validated on 8 or more. Every case is simulated."))
	for _, t := range v.Published {
		trial(w, &t, func(c evidence.Case) string { return c.Workload + " (" + c.Subject + ")" })
	}
	if v.Run != nil {
		fmt.Fprint(w, "\nThe result file: the model is fitted on its one-thread and reference cases, and validated on the rest.\n")
		trial(w, v.Run, func(c evidence.Case) string { return c.Subject })
		fitted := evidence.Cases(v.Run.Cases).Without(func(c evidence.Case) bool { return c.Threads > 1 })
		fmt.Fprintf(w, "The fitted one-thread cases have a median error of %s.\n", format.Percent(fitted.MedianError()))
		for _, c := range v.Run.Cases {
			if c.Workload == measured.PingPong && c.High > evidence.MaxFactor*c.Low {
				fmt.Fprintf(w, "The time of a cache-line transfer varied %.1f× between samples; the model has only one.\n", c.High/c.Low)
			}
		}
		valid := v.Run.Machine.Validated
		fmt.Fprintf(w, "The fitted profile gives figures up to %s, and up to %d where goroutines wait for busy locks.\n", format.Plural(valid.Cores, "core"), min(valid.Cores, valid.BusyLocks))
		pairs, wrong := v.Run.Judged().Order()
		if pairs == 0 {
			fmt.Fprintln(w, "The order is not judged: no two variants are significantly apart. Measure with more -slices.")
		}
		for _, pair := range wrong {
			fmt.Fprintf(w, "Wrong order: %s was measured %.1f× as fast as %s on %s with %d threads.\n",
				pair[0].Subject, pair[0].Measured/pair[1].Measured, pair[1].Subject, pair[0].Workload, pair[0].Threads)
		}
		for _, sentence := range v.Run.Omitted {
			fmt.Fprint(w, format.Paragraph("", 2, sentence))
		}
	}
	t := format.Columns(w)
	fmt.Fprint(t, "\ntarget\twanted\tfound\t\n")
	for _, x := range v.Targets() {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", x.Name, x.Wanted, x.Found, x.Verdict())
	}
	t.Flush()
}

func trial(w io.Writer, x *evidence.Trial, group func(evidence.Case) string) {
	t := format.Columns(w)
	fmt.Fprintf(t, "\n%s\tcases\tmedian error\tworst case: predicted / measured, million per second\n", x.Machine.Name)
	row := func(name string, cases evidence.Cases) {
		worst := cases.ByFactor()[0]
		fmt.Fprintf(t, "  %s\t%4d\t%12s\t%s / %s (%s, %d threads)\n", name, len(cases), format.Percent(cases.MedianError()),
			evidence.Millions(worst.Predicted), evidence.Millions(worst.Measured), worst.Workload, worst.Threads)
	}
	for _, cases := range x.Judged().GroupBy(group) {
		row(group(cases[0]), cases)
	}
	row("all", x.Judged())
	if len(x.BusyLocks) > 0 {
		row("busy locks, unpinned", x.BusyLocks)
	}
	t.Flush()
}
