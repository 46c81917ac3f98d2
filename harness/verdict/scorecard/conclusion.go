package scorecard

import (
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Conclusion returns the verdict. The matrix of speed-ups follows if the user has named cases that the short table does
// not show. It stands for that table if the run has no ranking.
func Conclusion(card *verdict.Verdict, r *measured.Run, answer []string, details bool, width int) (text string) {
	s := verdict.NewMatrix(r)
	if card == nil {
		for _, paragraph := range answer {
			text += format.Within(width, "", 2, format.Line(paragraph))
		}
		if s != nil {
			text += "\n" + Matrix(s) + "\n" + paragraph(format.PageWidth, "Limits: ", sentences(MatrixNotes(s)...))
		}
		return text
	}
	switch text = Text(card, details, width); {
	case details, s == nil, r.Scorecard && !r.Facts.Named:
		return text
	case r.Scorecard, len(s.Panels) > 1, len(s.Panels[0].Cases) > 1:
		return text + "\n" + Matrix(s)
	}
	return text
}

// Matrices returns the speed-ups on the workloads, and in each stage on the store.
func Matrices(r *measured.Run) (text string) {
	if m := verdict.NewMatrix(r); m != nil {
		text += "\n" + Matrix(m) + paragraph(format.PageWidth, "", sentences(skipped(m)...))
	}
	for _, stage := range []struct {
		title string
		cases *measured.Run
	}{{"STORE", verdict.StoreCases(r)}, {"STORE WITH ADDED WORK", verdict.WorkCases(r)}, {"PADDING", verdict.PaddingCases(r)}} {
		if m := verdict.NewMatrix(stage.cases); m != nil {
			text += "\nTHE " + stage.title + "\n" + Matrix(m)
		}
	}
	return text
}
