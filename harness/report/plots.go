package report

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
	"xidlab/harness/report/sheet"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// A PlotConfig says what to draw. Its fields are the flags of xbench plot.
type PlotConfig struct {
	Files           []string // of runs, or of one prediction; none stands for the newest run in Dir
	Dir             string
	Out             string   // a folder or one file; "" stands for the folder of each run
	Kinds, Variants []string // nil stands for all
	Mode, Baseline  string
	Log             io.Writer // gets the tables of the runs, and the path of each file
}

const slideShape = "16:9"

type plotting struct {
	PlotConfig
	*Stored
}

func (f *plotting) selects() bool { return f.Variants != nil || f.Mode != "" }

// Plot writes plots, a slide or a CSV table.
func (s *Stored) Plot(cfg PlotConfig) error {
	f, files := &plotting{cfg, s}, cfg.Files
	if err := f.checkOut(); err != nil {
		return err
	}
	if len(files) == 0 {
		newest, err := result.Newest(f.Dir)
		if err != nil {
			return exit.UsageError(err)
		}
		files = []string{newest}
	}
	runs, err := f.load(files)
	if err != nil {
		if file, _ := result.LoadEvidence(files[0]); file != nil && file.Prediction != nil && len(files) == 1 {
			return f.drawPrediction(files[0], file)
		}
		return exit.UsageError(err)
	}
	for _, r := range runs {
		if failed := verdict.Selected(r).Failed(); len(failed) > 0 {
			f.note("not recommended for a violation of the contract: " + format.Line(format.List(failed, "and")))
		}
	}
	switch ext := f.extension(); {
	case f.Out == "" && f.selects():
		return exit.UsageError(errors.New("-variant and -mode would overwrite the plots of the whole run: give -o"))
	case f.Out == "" && f.Baseline != "":
		return exit.UsageError(errors.New("-baseline would overwrite the plots of the run: give -o"))
	case ext == ".csv":
		return f.writeTable(runs)
	case ext == ".pdf" && len(runs) == 1 && runs[0].Scorecard && !runs[0].Facts.Named && (f.Kinds == nil || slices.Equal(f.Kinds, []string{plot.Review})):
		return f.drawReview(files[0], runs[0])
	case plot.IsFile(ext):
		return f.drawOne(files, runs)
	case slices.Contains([]string{".jpg", ".jpeg", ".gif", ".eps", ".html", ".pptx", ".xlsx", ".tsv"}, ext):
		f.note(format.Line(f.Out) + " becomes a folder: a single file must end in .pdf, .svg, .png or .csv")
	}
	if f.Kinds != nil {
		return f.drawSome(files, runs)
	}
	return f.drawAll(files, runs, f.Out)
}

// checkOut refuses a single file of another kind before anything is read or drawn.
func (f *plotting) checkOut() error {
	kinds := map[string]outfile.Kind{".csv": outfile.Table, ".pdf": outfile.PDF, ".png": outfile.PNG, ".svg": outfile.SVG}
	if kind, ok := kinds[f.extension()]; ok {
		return kind.Check(f.Out)
	}
	return nil
}

// drawAll draws all pictures of the files, and prints their tables.
func (f *plotting) drawAll(files []string, runs []*measured.Run, dir string) error {
	for i, r := range runs {
		stem, err := baseIn(dir, files[i])
		if err != nil {
			return err
		}
		if err := result.WriteTables(f.Log, verdict.Selected(r.Without(r.Failed()))); err != nil {
			return err
		}
		paths, err := plot.Write(plot.Charts(r), stem)
		if err != nil {
			return err
		}
		if len(paths) == 0 {
			return exit.UsageError(errors.New(files[i] + " has no measurements to plot"))
		}
		for _, p := range paths {
			fmt.Fprintln(f.Log, p)
		}
	}
	return nil
}

// extension returns that of -o in lower case. An existing folder named like a PDF or a table has none.
func (f *plotting) extension() string {
	ext := strings.ToLower(filepath.Ext(f.Out))
	if info, err := os.Stat(f.Out); err == nil && info.IsDir() && (ext == ".pdf" || ext == ".csv") {
		return ""
	}
	return ext
}

func (f *plotting) writeTable(runs []*measured.Run) error {
	if f.Kinds != nil {
		return exit.UsageError(fmt.Errorf("-o %s gets every case of the run: leave out -kind", f.Out))
	}
	table := sheet.CSV(runs)
	if table == nil {
		return exit.UsageError(errors.New("the run has no measurements: continue it with xbench run -resume"))
	}
	if err := outfile.Table.Write(f.Out, table); err != nil {
		return err
	}
	fmt.Fprintln(f.Log, f.Out)
	return nil
}

// charts returns the plots of each run that -kind names. It fails unless all runs have them.
func (f *plotting) charts(files []string, runs []*measured.Run) (all [][]*plot.Chart, err error) {
	for i, r := range runs {
		charts, err := plot.Select(plot.Charts(r), f.Kinds...)
		if err != nil && f.selects() {
			if whole, _ := result.Load(files[i]); whole != nil {
				if _, err = plot.Select(plot.Charts(whole), f.Kinds...); err == nil {
					err = fmt.Errorf("-variant and -mode leave too little for %s: select more variants, or another mode", strings.Join(f.Kinds, ","))
				}
			}
		}
		if err != nil {
			return nil, exit.UsageError(fmt.Errorf("%s: %w", files[i], err))
		}
		all = append(all, charts)
	}
	return all, nil
}

// drawOne writes a single plot into the file of -o.
func (f *plotting) drawOne(files []string, runs []*measured.Run) error {
	all, err := f.charts(files, runs)
	if err != nil {
		return err
	}
	var names []string
	for _, c := range slices.Concat(all...) {
		names = append(names, c.Name)
	}
	if list := strings.Join(names, ", "); f.Kinds == nil {
		return exit.UsageError(fmt.Errorf("-o %s is a single file: select one plot with -kind, or name a folder for all of them: %s", f.Out, list))
	} else if len(names) != 1 {
		return exit.UsageError(fmt.Errorf("-o %s is a single file, but there are %d plots: name a folder, or select one with -kind: %s", f.Out, len(names), list))
	}
	c, legible := all[0][0], true
	if f.extension() == ".pdf" || strings.HasPrefix(f.Kinds[0], "sweep") || f.selects() || c.Kind == plot.Review {
		c, legible = f.inHeadlineMode(runs[0], c).Slide()
	} else {
		f.note("for a " + slideShape + " slide, add -mode " + headlineMode)
	}
	if err := c.WriteFile(f.Out); err != nil {
		return err
	}
	if !legible {
		f.note("the text is too small for a slide: select fewer variants with -variant, or measure fewer workloads")
	}
	fmt.Fprintln(f.Log, f.Out)
	return nil
}

// inHeadlineMode redraws c from the headline mode of r. A plot that needs another mode stays as it is.
func (f *plotting) inHeadlineMode(r *measured.Run, c *plot.Chart) *plot.Chart {
	r, _ = onlyMode(r, headlineMode) // every run has it
	if charts, _ := plot.Select(plot.Charts(r), f.Kinds...); len(charts) == 1 {
		return charts[0]
	}
	return c
}

// drawSome draws the plots that -kind names into a folder.
func (f *plotting) drawSome(files []string, runs []*measured.Run) error {
	all, err := f.charts(files, runs)
	if err != nil {
		return err
	}
	for i, charts := range all {
		if err := f.writeAll(files[i], charts); err != nil {
			return err
		}
	}
	return nil
}

// writeAll writes plots of a file into the folder of -o, or else beside that file.
func (f *plotting) writeAll(file string, charts []*plot.Chart) error {
	stem, err := baseIn(f.Out, file)
	if err != nil {
		return err
	}
	paths, err := plot.Write(charts, stem)
	for _, p := range paths {
		fmt.Fprintln(f.Log, p)
	}
	return err
}

// load returns each run with the selections of -variant and -mode.
func (f *plotting) load(files []string) (runs []*measured.Run, err error) {
	for _, file := range files {
		r, err := result.Load(file)
		if err != nil {
			return nil, err
		}
		r = f.Judged(r, file)
		if r, err = onlyVariants(r, f.Variants); err == nil {
			r, err = onlyMode(r, f.Mode)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		runs = append(runs, r)
	}
	return runs, inspect.SetBaseline(f.Baseline, runs...)
}

// baseIn is result.Stem in a folder, which it makes; beside the file if it is "".
func baseIn(dir, file string) (string, error) {
	stem := result.Stem(file)
	if dir == "" {
		return stem, nil
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", exit.EnvironmentError(err)
	}
	return filepath.Join(dir, filepath.Base(stem)), nil
}
