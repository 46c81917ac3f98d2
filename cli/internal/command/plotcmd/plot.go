// Package plotcmd implements xbench plot.
package plotcmd

import (
	"context"
	"fmt"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/report"
	"xidlab/harness/report/plot"
)

func Command(inv *base.Invocation) *flagset.Command {
	var f report.PlotConfig
	var kinds, variants string
	fs := flagset.New("plot")
	fs.StringVar(&f.Out, "o", "", "write the plots into the folder `DIR`, one plot into a .pdf, .svg or .png\n"+
		"\tfile, or a table of all cases into a .csv file (default: beside the results)")
	flagset.List(fs, &kinds, "kind", "draw only these, separated by commas: `NAMES` of kinds, or of plots such as\n"+
		"\tthroughput-txn or throughput-txn-log (default: all kinds, and print the tables)")
	flagset.List(fs, &variants, "variant", "only these variants of the run, `NAME,...`")
	base.DefineBaseline(fs, &f.Baseline, "that of the run")
	fs.StringVar(&f.Mode, "mode", "", "only one `MODE` of the run, such as headline, unpinned or pinned/gc=off")
	c := &flagset.Command{
		Name: "plot", ShortUsage: "xbench plot [flags] [RESULT...]",
		ShortHelp: "Draw the plots and print the tables of stored results.",
		LongHelp: `RESULT is a .json or .bench file that xbench run wrote, and may be compressed;
without one it is the newest in the folder ` + base.ResultsDir + `. It may also be the file
of one prediction, whose plots are always slides.

A PDF without -kind gets the five slides of a default run, and the newest prediction
beside that run as a sixth. Any other single file is a 16:9 slide with one mode if it is
a PDF, if it shows a sweep, or if you give -variant or -mode. Otherwise it has the same
layout as in a folder.

KINDS
` + kindHelp() + `
EXAMPLES
  xbench plot
  xbench plot -o review.pdf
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
		f.Files, f.Dir, f.Kinds, f.Variants, f.Log = files, base.ResultsDir, flagset.Split(kinds), flagset.Split(variants), inv.Out
		return inv.Stored().Plot(f)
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
