package command

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/harness/report"
	"xidlab/variants"
)

// paperDir is where the results behind the paper lie.
const paperDir = resultsDir + "/paper"

func reportCommand(inv *invocation) *ffcli.Command {
	fs := newFlagSet("report", &inv.help)
	out := fs.String("o", "report.html", "write the report to `FILE`, ending in .html or .md")
	c := &ffcli.Command{
		Name: "report", ShortUsage: "xbench report [-o FILE] [RESULTS...]", ShortHelp: "Write a report with a recommendation, plots and trade-offs.",
		LongHelp: `RESULTS are files written by xbench run or by another command with -save, or folders
of them. From a folder, the newest file of each kind and variant is used. All runs must
come from one machine. The default is the folder of the newest run under ` + resultsDir + `, or else
under ` + paperDir + `.

The HTML report is one file that works offline; each plot can be saved as SVG or PNG.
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
		paths, err := interleaved(fs, args)
		if err != nil {
			return err
		}
		write := report.WriteHTML
		switch strings.ToLower(filepath.Ext(*out)) {
		case ".html", ".htm":
		case ".md", ".markdown":
			write = report.WriteMarkdown
		default:
			return usageError(fmt.Errorf("-o %s: want a name that ends in .html or .md", *out))
		}
		files, err := reportFiles(paths)
		if err != nil {
			return usageError(err)
		}
		for _, f := range files {
			if f.Run != nil {
				_, _ = inv.withParameters(inv.variants, f.Run.Variants()) // an unknown variant only lacks its trade-offs
			}
		}
		r, err := report.New(files, report.Options{Variants: described(inv.known())})
		if err != nil {
			return usageError(err)
		}
		if err := writeFile(*out, func(w io.Writer) error { return write(w, r) }); err != nil {
			return environmentError(err)
		}
		for _, a := range slices.Concat(r.Answer, r.Caveats) {
			fmt.Fprintln(inv.out, a.Plain())
		}
		_, err = fmt.Fprintln(inv.out, "\nreport   "+*out)
		return err
	}
	return c
}

// reportFiles loads the files of the paths, and the newest of each kind in folders.
func reportFiles(paths []string) (files []report.File, err error) {
	if len(paths) == 0 {
		return report.Find(resultsDir, paperDir)
	}
	seen := map[string]bool{}
	for _, path := range paths {
		var found []report.File
		if report.IsFolder(path) {
			found, err = report.Folder(path)
		} else {
			var f report.File
			f, err = report.Load(path)
			found = []report.File{f}
		}
		if err != nil {
			return nil, err
		}
		for _, f := range found { // a shell may name both files of a run
			if base := plotBase(f.Path); !seen[base] {
				seen[base] = true
				files = append(files, f)
			}
		}
	}
	return files, nil
}

// described are the variants, with what they cost beside time.
func described(all []variants.Variant) (list []report.Variant) {
	for _, v := range all {
		list = append(list, report.Variant{
			Name: v.Name, Summary: v.Summary,
			Snapshot: v.Price.Snapshot, Blocks: v.Price.Blocks, Order: v.Price.Order, Memory: v.Price.Memory, Stale: v.Price.Stale, If: v.Price.If,
		})
	}
	return list
}
