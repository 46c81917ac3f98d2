package scorecard

import (
	"strings"

	"xidlab/harness/internal/summary"
	"xidlab/harness/verdict"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// Conclusion returns the verdict. The matrix of speed-ups follows if the user has named cases that the short table does
// not show. It stands for that table if the run has no ranking.
func Conclusion(card *verdict.Verdict, r *measured.Run, answer []string, details bool, width int) (text string) {
	s := summary.New(r)
	if card == nil {
		for _, paragraph := range answer {
			text += format.Within(width, "", 2, format.Line(paragraph))
		}
		if s != nil {
			text += "\n" + s.Text()
		}
		return text
	}
	switch text = Text(card, details, width); {
	case details, s == nil, r.Scorecard && !r.Facts.Named:
		return text
	case r.Scorecard, len(s.Panels) > 1, len(s.Panels[0].Cases) > 1:
		return text + "\n" + s.Matrix()
	}
	return text
}

// Matrices returns the speed-ups on the workloads, and in each stage on the store.
func Matrices(r *measured.Run) (text string) {
	if s := summary.New(r); s != nil {
		text += "\n" + s.Text()
	}
	for _, stage := range measured.StoreStages() {
		if s := summary.New(stage.Of(r)); s != nil && !stage.Responses && stage.Name != "curve" {
			text += "\nTHE " + strings.ToUpper(stage.Title) + "\n" + s.Text()
		}
	}
	return text
}
