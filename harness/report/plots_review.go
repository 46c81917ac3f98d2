package report

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/harness/report/plot"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// WriteSlides writes one or more slides into a PDF file.
func WriteSlides(path string, slides []*plot.Chart) error {
	data, err := plot.PDF(slides...)
	if err != nil {
		return err
	}
	return outfile.PDF.Write(path, data)
}

// drawReview writes the slides of a run, and that of the newest prediction beside its file.
func (f *plotting) drawReview(file string, r *measured.Run) error {
	slides := plot.Slides(r)
	if len(slides) == 0 {
		return exit.UsageError(errors.New(file + " has no data for the slides of a review: select one plot with -kind"))
	}
	f.note(plot.Lacking(slides)...)
	beside := f.Beside(file)
	if i := slices.IndexFunc(beside, func(b File) bool { return b.kind() == evidence.KindPrediction }); i >= 0 {
		slides = append(slides, f.predictedSlide(beside[i], r)...)
	}
	if err := WriteSlides(f.Out, slides); err != nil {
		return err
	}
	fmt.Fprintln(f.Log, f.Out)
	return nil
}

// predictedSlide returns the slide of the workload with which a prediction's answer begins. It returns none if that
// prediction is about other code than r.
func (f *plotting) predictedSlide(file File, r *measured.Run) []*plot.Chart {
	e := file.Evidence
	if changed := verdict.Only(e.Prediction.Variants(), func(v string) bool { return e.Designs.Changed(r.Designs, v) }); len(changed) > 0 {
		f.note(fmt.Sprintf("%s is left out, because it has other code of %s: predict again", file.Path, format.List(changed, "and")))
		return nil
	}
	for _, c := range plot.Predicted(e, verdict.Variants(r)) {
		if c.Workload == scaling.Leads(e)[0].Curves[0].Workload {
			slide, _ := c.Slide()
			f.note("the last slide is the prediction in " + file.Path)
			return []*plot.Chart{slide}
		}
	}
	return nil
}
