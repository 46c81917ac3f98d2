package report

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/harness/report/plot"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// drawPrediction writes the slides of a prediction that was read from path.
func (f *plotting) drawPrediction(path string, file *evidence.File) error {
	slides, err := f.slides(file)
	if err != nil {
		return exit.UsageError(fmt.Errorf("%s: %w", path, err))
	}
	if !plot.IsFile(f.extension()) {
		return f.writeAll(path, slides)
	}
	if err := slides[0].WriteFile(f.Out); err != nil {
		return err
	}
	fmt.Fprintln(f.Log, f.Out)
	return nil
}

// slides returns the plots of a prediction that -kind and -variant select.
func (f *plotting) slides(file *evidence.File) (slides []*plot.Chart, err error) {
	if f.Mode != "" && f.Mode != headlineMode || f.Baseline != "" || f.extension() == ".csv" {
		return nil, errors.New("a prediction has no modes, baseline or CSV table: give only -kind, -variant and a plot's name")
	}
	if f.Variants != nil && f.Out == "" {
		return nil, errors.New("-variant would overwrite the plots of the whole prediction: give -o")
	}
	all := slices.Concat([]*evidence.Prediction{file.Prediction}, file.Prediction.Others)
	if f.Variants != nil {
		shown, err := selectedNames(f.Variants, file.Prediction.Variants())
		if err != nil {
			return nil, err
		}
		for _, p := range all {
			p.Curves = slices.DeleteFunc(p.Curves, func(c evidence.Curve) bool { return !slices.Contains(shown, c.Variant) })
			p.Withheld = slices.DeleteFunc(p.Withheld, func(w evidence.Withheld) bool { return !slices.Contains(shown, w.Variant) })
			p.Failures = slices.DeleteFunc(p.Failures, func(x evidence.Failure) bool { return !slices.Contains(shown, x.Variant) })
		}
	}
	var names []string
	for _, c := range plot.Predicted(file, nil) {
		slide, legible := c.Slide()
		if names, slides = append(names, c.Name), append(slides, slide); !legible {
			f.note("the text of " + c.Name + " is too small for a slide: select fewer variants with -variant")
		}
	}
	if len(names) == 0 {
		return nil, errors.New("the prediction has no curve: xbench report says why")
	}
	slides, err = plot.Select(slides, f.Kinds...)
	if err != nil || len(slides) > 1 && plot.IsFile(f.extension()) {
		return nil, fmt.Errorf("select one plot of the prediction with -kind: %s", format.List(names, "or"))
	}
	return slides, nil
}
