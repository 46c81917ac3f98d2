// Package plotcmd implements xbench plot.
package plotcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/command/saved"
	"xidlab/harness/report/plot"
	"xidlab/harness/report/sheet"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/atomicfile"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// plotFlags are the flags of xbench plot.
type plotFlags struct{ out, kinds, variant, mode, baseline string }

func (f *plotFlags) selects() bool { return f.variant != "" || f.mode != "" }

func Command(inv *base.Invocation) *flagset.Command {
	var f plotFlags
	fs := flagset.New("plot")
	fs.StringVar(&f.out, "o", "", "write the plots into the folder `DIR`, one plot into a .pdf, .svg or .png\n"+
		"\tfile, or a table of all cases into a .csv file (default: beside the results)")
	flagset.List(fs, &f.kinds, "kind", "draw only these, separated by commas: `NAMES` of kinds, or of plots such as\n"+
		"\tthroughput-txn or throughput-txn-log (default: all kinds, and print the tables)")
	flagset.List(fs, &f.variant, "variant", "only these variants of the run, `NAME,...`")
	base.DefineBaseline(fs, &f.baseline, "that of the run")
	fs.StringVar(&f.mode, "mode", "", "only one `MODE` of the run, such as headline, unpinned or pinned/gc=off")
	c := &flagset.Command{
		Name: "plot", ShortUsage: "xbench plot [flags] [RESULT...]",
		ShortHelp: "Draw the plots and print the tables of stored results.",
		LongHelp: `RESULT is a .json or .bench file that xbench run wrote, and may be compressed;
without one it is the newest in the folder ` + base.ResultsDir + `. It may also be the file
of one prediction, whose plots are always slides.

A single file is a 16:9 slide with one mode if it is a PDF, if it shows a sweep, or if you
give -variant or -mode. Any other has the same layout as in a folder.

KINDS
` + kindHelp() + `
EXAMPLES
  xbench plot
  xbench plot results/*/20260102T030405Z.json -o plots
  xbench plot -kind horizon,memory -o plots
  xbench plot -kind scorecard -baseline procarray -o gain.png
  xbench plot -kind sweep-shards -o slide.pdf
  xbench plot -kind throughput-txn -variant rwmutex,epoch -mode unpinned -o slide.png
  xbench plot results/*/20260102T030405Z-prediction.json -o cores.png
  xbench plot -o table.csv

EXIT CODES
  0    the plots were written
  2    invalid arguments or result file
  4    a plot could not be written`,
		FlagSet: fs,
	}
	c.Exec = func(_ context.Context, args []string) error {
		files, err := flagset.Interleaved(fs, args)
		if err != nil {
			return err
		}
		if len(files) == 0 {
			newest, err := result.Newest(base.ResultsDir)
			if err != nil {
				return exit.UsageError(err)
			}
			files = []string{newest}
		}
		runs, err := f.load(inv, files)
		if err != nil {
			if file, _ := result.LoadEvidence(files[0]); file != nil && file.Prediction != nil && len(files) == 1 {
				return f.drawPrediction(inv, files[0], file)
			}
			return exit.UsageError(err)
		}
		for _, r := range runs {
			inv.Note(scorecard.NoFinalist(r)...)
			if failed := verdict.Selected(r).Failed(); len(failed) > 0 {
				inv.Note("not recommended for a violation of the contract: " + format.Line(format.List(failed, "and")))
			}
		}
		switch ext := f.extension(); {
		case f.out == "" && f.selects():
			return exit.UsageError(errors.New("-variant and -mode would overwrite the plots of the whole run: give -o"))
		case f.out == "" && f.baseline != "":
			return exit.UsageError(errors.New("-baseline would overwrite the plots of the run: give -o"))
		case ext == ".csv":
			return f.writeTable(inv, runs)
		case plot.IsFile(ext):
			return f.drawOne(inv, files, runs)
		case slices.Contains([]string{".jpg", ".jpeg", ".gif", ".eps", ".html", ".pptx", ".xlsx", ".tsv"}, ext):
			inv.Note(format.Line(f.out) + " becomes a folder: a single file must end in .pdf, .svg, .png or .csv")
		}
		if f.kinds != "" {
			return f.drawSome(inv, files, runs)
		}
		return drawAll(inv, files, runs, f.out)
	}
	return c
}

// kindHelp lists the kinds of pictures.
func kindHelp() string {
	var b strings.Builder
	for _, k := range plot.Kinds() {
		fmt.Fprintf(&b, "  %-11s %s\n", k.Name, k.Shows)
	}
	return b.String()
}

// drawAll draws all pictures of the files, and prints their tables.
func drawAll(inv *base.Invocation, files []string, runs []*measured.Run, dir string) error {
	for i, r := range runs {
		stem, err := baseIn(dir, files[i])
		if err != nil {
			return err
		}
		if err := result.WriteTables(inv.Out, verdict.Selected(r.Without(r.Failed()))); err != nil {
			return err
		}
		paths, err := plot.Write(plot.Charts(r), stem)
		if err != nil {
			return exit.EnvironmentError(err)
		}
		if len(paths) == 0 {
			return exit.UsageError(errors.New(files[i] + " has no measurements to plot"))
		}
		for _, p := range paths {
			fmt.Fprintln(inv.Out, p)
		}
	}
	return nil
}

// extension returns that of -o in lower case. An existing folder named like a PDF or a table has none.
func (f *plotFlags) extension() string {
	ext := strings.ToLower(filepath.Ext(f.out))
	if info, err := os.Stat(f.out); err == nil && info.IsDir() && (ext == ".pdf" || ext == ".csv") {
		return ""
	}
	return ext
}

func (f *plotFlags) writeTable(inv *base.Invocation, runs []*measured.Run) error {
	if f.kinds != "" {
		return exit.UsageError(fmt.Errorf("-o %s gets every case of the run: leave out -kind", f.out))
	}
	table := sheet.CSV(runs)
	if table == nil {
		return exit.UsageError(errors.New("the run has no measurements: continue it with xbench run -resume"))
	}
	if err := atomicfile.Write(f.out, table); err != nil {
		return exit.EnvironmentError(err)
	}
	fmt.Fprintln(inv.Out, f.out)
	return nil
}

// charts returns the plots of each run that -kind names. It fails unless all runs have them.
func (f *plotFlags) charts(files []string, runs []*measured.Run) (all [][]*plot.Chart, err error) {
	for i, r := range runs {
		charts, err := plot.Select(plot.Charts(r), flagset.Split(f.kinds)...)
		if err != nil && f.selects() {
			if whole, _ := result.Load(files[i]); whole != nil {
				if _, err = plot.Select(plot.Charts(whole), flagset.Split(f.kinds)...); err == nil {
					err = fmt.Errorf("-variant and -mode leave too little for %s: select more variants, or another mode", f.kinds)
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
func (f *plotFlags) drawOne(inv *base.Invocation, files []string, runs []*measured.Run) error {
	all, err := f.charts(files, runs)
	if err != nil {
		return err
	}
	var names []string
	for _, c := range slices.Concat(all...) {
		names = append(names, c.Name)
	}
	if list := strings.Join(names, ", "); f.kinds == "" {
		return exit.UsageError(fmt.Errorf("-o %s is a single file: select one plot with -kind, or name a folder for all of them: %s", f.out, list))
	} else if len(names) != 1 {
		return exit.UsageError(fmt.Errorf("-o %s is a single file, but there are %d plots: name a folder, or select one with -kind: %s", f.out, len(names), list))
	}
	c, legible := all[0][0], true
	// The command lines that a release accepts keep their layout, with all modes.
	if f.extension() == ".pdf" || strings.HasPrefix(flagset.Split(f.kinds)[0], "sweep") || f.selects() {
		c, legible = f.inHeadlineMode(runs[0], c).Slide()
	} else {
		inv.Note("for a 16:9 slide, add -mode " + headlineMode)
	}
	if err := c.WriteFile(f.out); err != nil {
		return exit.EnvironmentError(err)
	}
	if !legible {
		inv.Note("the text is too small for a slide: select fewer variants with -variant, or measure fewer workloads")
	}
	fmt.Fprintln(inv.Out, f.out)
	return nil
}

// inHeadlineMode redraws c from the headline mode of r. A plot that needs another mode stays as it is.
func (f *plotFlags) inHeadlineMode(r *measured.Run, c *plot.Chart) *plot.Chart {
	r, _ = onlyMode(r, headlineMode) // every run has it
	if charts, _ := plot.Select(plot.Charts(r), flagset.Split(f.kinds)...); len(charts) == 1 {
		return charts[0]
	}
	return c
}

// drawSome draws the plots that -kind names into a folder.
func (f *plotFlags) drawSome(inv *base.Invocation, files []string, runs []*measured.Run) error {
	all, err := f.charts(files, runs)
	if err != nil {
		return err
	}
	for i, charts := range all {
		if err := f.writeAll(inv, files[i], charts); err != nil {
			return err
		}
	}
	return nil
}

// writeAll writes plots of a file into the folder of -o, or else beside that file.
func (f *plotFlags) writeAll(inv *base.Invocation, file string, charts []*plot.Chart) error {
	stem, err := baseIn(f.out, file)
	if err != nil {
		return err
	}
	paths, err := plot.Write(charts, stem)
	for _, p := range paths {
		fmt.Fprintln(inv.Out, p)
	}
	if err != nil {
		return exit.EnvironmentError(err)
	}
	return nil
}

// load returns each run with the selections of -variant and -mode.
func (f *plotFlags) load(inv *base.Invocation, files []string) (runs []*measured.Run, err error) {
	for _, file := range files {
		r, err := result.Load(file)
		if err != nil {
			return nil, err
		}
		r = saved.Judged(inv, r, file)
		if r, err = onlyVariants(r, f.variant); err == nil {
			r, err = onlyMode(r, f.mode)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		runs = append(runs, r)
	}
	return runs, base.SetBaseline(f.baseline, runs...)
}

// baseIn is base.PlotBase in a folder, which it makes; beside the file if it is "".
func baseIn(dir, file string) (string, error) {
	stem := base.PlotBase(file)
	if dir == "" {
		return stem, nil
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", exit.EnvironmentError(err)
	}
	return filepath.Join(dir, filepath.Base(stem)), nil
}
