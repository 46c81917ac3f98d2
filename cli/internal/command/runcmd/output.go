package runcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/saved"
	"xidlab/cli/internal/render"
	"xidlab/harness/report"
	"xidlab/harness/report/plot"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/costs"
	"xidlab/harness/verdict/scorecard"
	"xidlab/harness/verdict/summary"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// present writes the report and the plots if draw is set, and then prints the run.
// Files come first, so a slow or closed standard output loses none of them.
func present(inv *base.Invocation, plan *runPlan, rec *result.Recorder, draw bool) error {
	r, stem := rec.Run(), base.PlotBase(rec.JSONPath())
	paths := "results  " + rec.JSONPath() + "\n"
	if plan.output.details {
		paths += "         " + rec.BenchPath() + "  (for benchstat -col /variant)\n"
	}
	var answer []string
	var fileErr error
	if plan.output.costs == nil && len(r.Measured()) > 0 {
		files := append(saved.Evidence(inv, stem), report.File{Path: rec.JSONPath(), Run: r})
		page, err := report.New(files, report.Options{Variants: saved.Described(inv.Known()), Only: verdict.Variants(r)})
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
	err := printRun(inv, plan, r, answer)
	if err == nil {
		w := inv.Out
		if plan.output.json {
			w = inv.Log
		}
		_, err = io.WriteString(w, "\n"+paths)
	}
	if err != nil {
		err = exit.EnvironmentError(fmt.Errorf("%w; the results are in %s", err, rec.JSONPath()))
	}
	return exit.Join(fileErr, err)
}

// writeDrawings writes the plots and the report, and returns the lines that name them.
func writeDrawings(page *report.Report, r *measured.Run, stem string) (paths string, err error) {
	charts := plot.Charts(r)
	plots, plotErr := plot.Write(charts, stem)
	err = base.WriteFile(stem+".html", func(w io.Writer) error { return report.WriteHTML(w, page) })
	if err == nil {
		paths = "report   " + stem + ".html\n"
	}
	if len(plots) > 0 {
		if path := stem + "-" + mainPlot(charts).Name + ".svg"; slices.Contains(plots, path) {
			paths += "plot     " + path + "\n"
		}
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

// printRun prints what the plan asks for. The verdict comes first.
func printRun(inv *base.Invocation, plan *runPlan, r *measured.Run, answer []string) (err error) {
	out := plan.output
	if out.json {
		fmt.Fprint(inv.Log, plan.skippedUsers(r))
	} else {
		fmt.Fprint(inv.Out, plan.skippedUsers(r))
	}
	sound := r.Without(r.Failed()) // no table may mark another variant as the fastest
	timed := verdictsResponses(sound)
	card, width := verdict.Decide(r), inv.Width(format.PageWidth)
	if !out.json && out.costs == nil {
		if _, err := io.WriteString(inv.Out, conclusion(card, sound, answer, out.details, width)); err != nil {
			return err
		}
	}
	var lines []costs.Line
	if out.costs != nil {
		lines = costs.Judge(r, out.costs, inv.Has, len(plan.workloads.CPUs))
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
		inv.LabelModels(out.models, "")
		fmt.Fprint(inv.Out, checkNotes(r))
	case len(r.Rows) == 0:
	case out.details || plan.workloads.Paced:
		if err = render.Run(inv.Out, r); err == nil && timed != nil && timed.Rows[0].Mode() != r.Measured()[0].Mode() {
			err = render.Responses(inv.Out, timed) // render.Run has those of the first mode
		}
	default:
		err = render.Responses(inv.Out, cmp.Or(timed, sound))
	}
	for _, stage := range measured.StoreStages() {
		if err == nil && stage.Responses && (out.details || plan.workloads.Rates != nil) {
			err = render.Responses(inv.Out, stage.Of(sound))
		}
	}
	if err == nil && out.details {
		err = render.Scaling(inv.Out, verdict.StoreCurve(r))
	}
	if err == nil && out.explain {
		err = render.Explanation(inv.Out, r)
	}
	if err == nil && out.details && card != nil {
		_, err = io.WriteString(inv.Out, matrices(sound))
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

// conclusion returns the verdict. The matrix of speed-ups follows if the user has named cases that the short table does
// not show. It stands for that table if the run has no ranking.
func conclusion(card *verdict.Verdict, r *measured.Run, answer []string, details bool, width int) (text string) {
	s := summary.New(r)
	if card == nil {
		for _, paragraph := range answer {
			text += format.Within(width, "", 2, format.Line(paragraph))
		}
		if s != nil {
			text += "\n" + s.Text()
		}
		return text + checkNotes(r)
	}
	switch text = scorecard.Text(card, details, width); {
	case details, s == nil, r.Scorecard && !r.Facts.Named:
		return text
	case r.Scorecard, len(s.Panels) > 1, len(s.Panels[0].Cases) > 1:
		return text + "\n" + s.Matrix()
	}
	return text
}

func checkNotes(r *measured.Run) (text string) {
	for _, note := range scorecard.CheckNotes(r.Checks) {
		text += format.Paragraph("", 2, note)
	}
	return text
}

// matrices returns the speed-ups on the workloads, and in each stage on the store.
func matrices(r *measured.Run) (text string) {
	if s := summary.New(r); s != nil {
		text += "\n" + s.Text()
	}
	for _, stage := range measured.StoreStages() {
		if s := summary.New(stage.Of(r)); s != nil && !stage.Responses && stage.Name != curveStage {
			text += "\nTHE " + strings.ToUpper(stage.Title) + "\n" + s.Text()
		}
	}
	return text
}
