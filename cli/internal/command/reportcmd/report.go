// Package reportcmd implements xbench report.
package reportcmd

import (
	"context"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/report"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// paperDir is where the results behind the paper lie.
const paperDir = base.ResultsDir + "/paper"

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("report")
	out := fs.String("o", "report.html", "write the report to `FILE`, ending in .html or .md")
	var baseline string
	base.DefineBaseline(fs, &baseline, "that of the run")
	c := &flagset.Command{
		Name: "report", ShortUsage: "xbench report [flags] [RESULTS...]", ShortHelp: "Write a report with a recommendation, plots and trade-offs.",
		LongHelp: `RESULTS are files written by xbench run or by another command with -save, or folders
of them. From a folder, the newest file of each kind and variant is used. All runs must
come from one machine. The default is the folder of the newest run under ` + base.ResultsDir + `, or else
under ` + paperDir + `.

The HTML report is one file that works offline; xbench plot exports a plot.
The Markdown report fits a pull request.

EXAMPLES
  xbench run && xbench report
  xbench report -o report.md results/*/20260102T030405Z.json
  xbench report results/amd-epyc-2cpu-0123456789

EXIT CODES
  0    the report was written
  2    invalid arguments or result file, or runs from different machines
  4    the report could not be written`,
		FlagSet: fs,
	}
	c.Exec = func(_ context.Context, args []string) error {
		paths, err := flagset.Interleaved(fs, args)
		if err != nil {
			return err
		}
		write, kind := report.WriteHTML, outfile.ReportHTML
		switch strings.ToLower(filepath.Ext(*out)) {
		case ".html", ".htm":
		case ".md", ".markdown":
			write, kind = report.WriteMarkdown, outfile.ReportMarkdown
		default:
			return exit.UsageError(fmt.Errorf("-o %s: want a name that ends in .html or .md", *out))
		}
		if err := kind.Check(*out); err != nil {
			return err
		}
		files, err := inv.Stored().Files(paths, base.ResultsDir, paperDir)
		if err != nil {
			return exit.UsageError(err)
		}
		var runs []*measured.Run
		var designs evidence.Designs
		for _, f := range files {
			if f.Run != nil {
				runs, designs = append(runs, f.Run), append(designs, f.Run.Designs...)
				_, _ = inv.WithParameters(inv.Variants, f.Run.Variants()) // an unknown variant only lacks its trade-offs
			}
		}
		if err := inspect.SetBaseline(baseline, runs...); err != nil {
			return exit.UsageError(err)
		}
		r, err := report.New(files, report.Options{Variants: inv.Known()})
		if err != nil {
			return exit.UsageError(err)
		}
		if err := kind.Replace(*out, func(w io.Writer) error { return write(w, r) }); err != nil {
			return err
		}
		var said []string
		width := inv.Width(math.MaxInt) // a pipe gets each paragraph on one line
		say := func(text string) { fmt.Fprint(inv.Out, format.Within(width, "", 2, text)) }
		for _, a := range slices.Concat(r.Answer, r.Caveats) {
			said = append(said, a.Plain())
			say(a.Plain())
		}
		for _, note := range format.Unsaid(designs.ModelNote(r.Variants), said) {
			say(note)
		}
		_, err = fmt.Fprintln(inv.Out, "\nreport   "+*out)
		return err
	}
	return c
}
