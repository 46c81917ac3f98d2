package runcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/render"
	"xidlab/harness/report"
	"xidlab/harness/report/plot"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/costs"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// An output says how a run is shown.
type output struct {
	*runFlags
	costs      []string // with -costs, the variants to judge
	unmeasured []string
}

// present writes the report and the plots if draw is set, and then prints the run.
// Files come first, so a slow or closed standard output loses none of them.
func present(inv *base.Invocation, out output, rec *result.Recorder, draw bool) error {
	r, stem := rec.Run(), result.Stem(rec.JSONPath())
	paths := "results  " + rec.JSONPath() + "\n"
	if out.details {
		paths += "         " + rec.BenchPath() + "  (for benchstat -col /variant)\n"
	}
	var answer []string
	var fileErr error
	if out.costs == nil && len(r.Measured()) > 0 {
		files := append(inv.Stored().Beside(stem), report.File{Path: rec.JSONPath(), Run: r})
		page, err := report.New(files, report.Options{Variants: inv.Known(), Only: verdict.Variants(r)})
		if fileErr = err; err == nil {
			for _, sentence := range page.Answer {
				answer = append(answer, sentence.Plain())
			}
		}
		if err == nil && draw {
			var written string
			written, fileErr = writeDrawings(page, r, stem)
			paths = written + paths
		}
	}
	if fileErr != nil {
		fileErr = exit.EnvironmentError(fileErr)
	}
	err := printRun(inv, out, r, answer)
	if err == nil {
		w := inv.Out
		if out.json {
			w = inv.Log
		}
		_, err = io.WriteString(w, "\n"+paths)
	}
	if err != nil {
		err = exit.EnvironmentError(fmt.Errorf("%w; the results are in %s", err, rec.JSONPath()))
	}
	return exit.Join(fileErr, err)
}

// writeDrawings writes the report, and the slides of a review. A run of named workloads gets all its plots instead. It
// returns the lines that name them.
func writeDrawings(page *report.Report, r *measured.Run, stem string) (paths string, err error) {
	var plotErr error
	if slides := plot.Slides(r); len(slides) > 0 {
		if plotErr = report.WriteSlides(stem+"-slides.pdf", slides); plotErr == nil {
			paths = "slides   " + stem + "-slides.pdf\n"
		}
		for _, c := range slides {
			plotErr = cmp.Or(plotErr, c.WriteFile(stem+"-"+c.Name+".svg"))
		}
	} else if charts := plot.Charts(r); len(charts) > 0 {
		var plots []string
		plots, plotErr = plot.Write(charts, stem)
		if path := stem + "-" + mainPlot(charts).Name + ".svg"; slices.Contains(plots, path) {
			paths = "plot     " + path + "\n"
		}
	}
	if err = outfile.ReportHTML.Replace(stem+".html", func(w io.Writer) error { return report.WriteHTML(w, page) }); err == nil {
		paths = "report   " + stem + ".html\n" + paths
	}
	return paths, cmp.Or(err, plotErr)
}

// mainPlot returns the plot that shows the verdict. charts must not be empty.
func mainPlot(charts []*plot.Chart) *plot.Chart {
	for _, name := range []string{"reader-heap", "scorecard", "sweep", "overview"} {
		if found, err := plot.Select(charts, name); err == nil {
			return found[0]
		}
	}
	return charts[0]
}

// printRun prints what the flags ask for. The verdict comes first.
func printRun(inv *base.Invocation, out output, r *measured.Run, answer []string) (err error) {
	first := inv.Out
	if out.json {
		first = inv.Log
	}
	for _, sentence := range out.unmeasured {
		fmt.Fprint(first, format.Paragraph("", 2, sentence))
	}
	sound := r.Without(r.Failed()) // no table may mark another variant as the fastest
	timed := verdictsResponses(sound)
	card, width := verdict.Decide(r), inv.Width(format.PageWidth)
	if !out.json && out.costs == nil {
		text := scorecard.Conclusion(card, sound, answer, out.details, width)
		if card == nil {
			text += checkNotes(r)
		}
		if _, err := io.WriteString(inv.Out, text); err != nil {
			return err
		}
	}
	var lines []costs.Line
	if out.costs != nil {
		lines = costs.Judge(r, out.costs, inv.Has, r.Procs())
	}
	switch {
	case out.json:
		return inv.JsonEncoder().Encode(struct {
			*measured.Run
			Costs          []costs.Line       `json:"costs,omitempty"`
			Scaling        []measured.Scaling `json:"scaling,omitempty"`
			Warnings       []string           `json:"warnings,omitempty"`
			Recommendation []string           `json:"recommendation,omitempty"`
		}{r, lines, r.Scalings(), result.Warnings(r), answer})
	case out.costs != nil:
		err = costs.Write(inv.Out, r, lines)
		inv.LabelModels(costVariants(inv, out.runFlags), "")
		fmt.Fprint(inv.Out, checkNotes(r))
	case len(r.Rows) == 0:
	case out.details || r.Facts.Paced:
		if err = render.Run(inv.Out, r); err == nil && timed != nil && timed.Rows[0].Mode() != r.Measured()[0].Mode() {
			err = render.Responses(inv.Out, timed) // render.Run has those of the first mode
		}
	default:
		err = render.Responses(inv.Out, cmp.Or(timed, sound))
	}
	for _, stage := range measured.StoreStages() {
		if err == nil && stage.Responses && (out.details || out.rate != "") {
			err = render.Responses(inv.Out, stage.Of(sound))
		}
	}
	if err == nil && out.details {
		err = render.Scaling(inv.Out, verdict.StoreCurve(r))
	}
	if err == nil && out.cfg.Explain {
		err = render.Explanation(inv.Out, r)
	}
	if err == nil && out.details && card != nil {
		_, err = io.WriteString(inv.Out, scorecard.Matrices(sound))
	}
	return err
}

// verdictsResponses returns the cases of the headline mode that have response times, or nil if there are none.
func verdictsResponses(r *measured.Run) *measured.Run {
	part := *r
	part.Rows = nil
	for _, row := range r.Headline() {
		if len(row.Responses) > 0 {
			part.Rows = append(part.Rows, *row)
		}
	}
	if part.Rows == nil {
		return nil
	}
	return &part
}

func checkNotes(r *measured.Run) (text string) {
	for _, note := range scorecard.CheckNotes(r.Checks) {
		text += format.Paragraph("", 2, note)
	}
	return text
}
