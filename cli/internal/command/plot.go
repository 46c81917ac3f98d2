package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/harness/plot"
	"xidlab/harness/result"
	"xidlab/internal/textfile"
)

// resultsDir is where results go unless -o says otherwise.
const resultsDir = "results"

func plotCommand(inv *invocation) *ffcli.Command {
	fs := newFlagSet("plot", &inv.help)
	out := fs.String("o", "", "write the plots into the folder `DIR`, or a single one into a file\n\twhose name ends in .svg or .png (default: beside the results)")
	kinds := fs.String("kind", "", "draw only these, separated by commas: `NAMES` of kinds, or of plots such as\n\tthroughput-txn or throughput-txn-log (default: all kinds, and print the tables)")
	c := &ffcli.Command{
		Name: "plot", ShortUsage: "xbench plot [-kind NAMES] [-o DIR|FILE] [RESULT...]", ShortHelp: "Draw the plots and print the tables of stored results.",
		LongHelp: `RESULT is a .json or .bench file that xbench run wrote, and may be compressed;
without one it is the newest in the folder ` + resultsDir + `.

KINDS
` + kindHelp() + `
EXAMPLES
  xbench plot
  xbench plot results/*/20260102T030405Z.json -o plots
  xbench plot -kind horizon,memory -o plots
  xbench plot -kind throughput-txn -o txn.svg

EXIT CODES
  0    the plots were written
  2    invalid arguments or result file
  4    a plot could not be written`,
		FlagSet: fs,
	}
	c.Exec = func(_ context.Context, args []string) error {
		files, err := interleaved(fs, args)
		if err != nil {
			return err
		}
		if len(files) == 0 {
			newest, err := result.Newest(resultsDir)
			if err != nil {
				return usageError(err)
			}
			files = []string{newest}
		}
		if *kinds != "" {
			return drawSome(inv, files, strings.Split(*kinds, ","), *out)
		}
		if plot.IsFile(*out) {
			return usageError(fmt.Errorf("-o %s is a single file: select one plot with -kind, or name a folder for all of them", *out))
		}
		return drawAll(inv, files, *out)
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
func drawAll(inv *invocation, files []string, dir string) error {
	runs, err := loadRuns(files)
	if err != nil {
		return err
	}
	for i, r := range runs {
		base, err := baseIn(dir, files[i])
		if err != nil {
			return err
		}
		if err := result.WriteTables(inv.out, r); err != nil {
			return err
		}
		paths, err := plot.Write(plot.Charts(r), base)
		if err != nil {
			return environmentError(err)
		}
		if len(paths) == 0 {
			return usageError(errors.New(files[i] + " has no measurements to plot"))
		}
		for _, p := range paths {
			fmt.Fprintln(inv.out, p)
		}
	}
	return nil
}

// drawSome draws those pictures of the files that are named, into a folder or a file.
// It writes nothing unless all of the files have them.
func drawSome(inv *invocation, files, names []string, out string) error {
	for i := range names {
		names[i] = strings.TrimSpace(names[i])
	}
	runs, err := loadRuns(files)
	if err != nil {
		return err
	}
	all := make([][]*plot.Chart, len(runs))
	var titles []string
	for i, r := range runs {
		if all[i], err = plot.Select(plot.Charts(r), names...); err != nil {
			return usageError(fmt.Errorf("%s: %w", files[i], err))
		}
		for _, c := range all[i] {
			titles = append(titles, c.Name)
		}
	}
	if plot.IsFile(out) {
		if len(titles) != 1 {
			return usageError(fmt.Errorf("-o %s is a single file, but there are %d plots: name a folder, or select one with -kind: %s", out, len(titles), strings.Join(titles, ", ")))
		}
		if err := all[0][0].WriteFile(out); err != nil {
			return environmentError(err)
		}
		fmt.Fprintln(inv.out, out)
		return nil
	}
	for i, charts := range all {
		base, err := baseIn(out, files[i])
		if err != nil {
			return err
		}
		paths, err := plot.Write(charts, base)
		for _, p := range paths {
			fmt.Fprintln(inv.out, p)
		}
		if err != nil {
			return environmentError(err)
		}
	}
	return nil
}

func loadRuns(files []string) (runs []*result.Run, err error) {
	for _, f := range files {
		r, err := result.Load(f)
		if err != nil {
			return nil, usageError(err)
		}
		runs = append(runs, r)
	}
	return runs, nil
}

// baseIn is plotBase in a folder, which it makes; beside the file if it is "".
func baseIn(dir, file string) (string, error) {
	base := plotBase(file)
	if dir == "" {
		return base, nil
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", environmentError(err)
	}
	return filepath.Join(dir, filepath.Base(base)), nil
}

// plotBase is what the pictures of a result file are named after.
func plotBase(file string) string {
	return textfile.TrimSuffix(textfile.TrimSuffix(textfile.TrimExtension(file), ".json"), ".bench")
}
