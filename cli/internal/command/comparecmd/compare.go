// Package comparecmd implements xbench compare.
package comparecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/command/saved"
	"xidlab/harness/result"
	"xidlab/harness/verdict/compare"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/textfile"
)

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("compare")
	o := compare.DefaultOptions()
	in := fs.String("in", "", "compare variants of the run in `FILE` (default: the newest under "+base.ResultsDir+")")
	rows := fs.String("row", "", "only benchmark cases that match `REGEXP`, such as\n\tTxnSnapshot.*threads=2/pinned=true")
	margin := fs.Float64("margin", 100*o.Margin, "treat differences up to `PERCENT` as equal")
	fs.BoolVar(&o.Across, "across", false, "allow runs from different machines, and compare their ratios\n\tto "+measured.Baseline)
	fs.BoolVar(&o.Disturbed, "disturbed", false, "include samples affected by external load; these do not measure\n\tcontention reliably")
	asJSON := fs.Bool("json", false, "write JSON to the standard output instead of a table")
	c := &flagset.Command{
		Name: "compare", ShortUsage: "xbench compare [flags] A B", ShortHelp: "Test whether B is slower than A: two variants in one run, or two runs.",
		LongHelp: `A and B are two variants or two result files. Variants are compared by paired samples
of one run. Files are unpaired, so a difference counts only if it exceeds the
machine's drift between the runs.

The cases of the store stage have a table of their own. A table with many undecided cases
only counts them; -row selects some, and -json has all.

A and B may also be two outputs of go test -bench (plain, -v or -json), best with
-count 10. Such runs are unpaired: a benchmark case is slower or faster only if its whole
interval lies beyond the margin. CI logs and other files in the Go benchmark data format are
read too. Time is judged, and each unit with a line such as "Unit B/op better=lower".
Configuration lines ("key: value") separate results. Files are recognised by their content.

EXAMPLES
  xbench run -variant rwmutex,epoch -workload txn -slices 25
  xbench compare rwmutex epoch -row gc=ballast
  xbench compare rwmutex epoch -in results/*/20260102T030405Z.json -row threads=2
  xbench compare before.json after.json
  xbench compare here.json there.json -across
  xbench compare old.txt new.txt

EXIT CODES
  0    all benchmark cases are decided, and B is slower in none
  1    B is slower in some case
  2    invalid arguments or input file, two machines without -across, or A or B
       is a variant that violated the contract
  3    inconclusive: B is slower in no case, but some are undecided or only on one side,
       or a file shows a failure or a violation, or is truncated
  4    the output could not be written`,
		FlagSet: fs,
	}
	c.Exec = func(_ context.Context, args []string) error {
		sides, err := flagset.Interleaved(fs, args)
		if err != nil {
			return err
		}
		if len(sides) != 2 {
			return exit.UsageError(fmt.Errorf("got %d arguments: name two variants, or two result files", len(sides)))
		}
		if !(*margin > 0) || *margin > 1000 {
			return exit.UsageError(fmt.Errorf("-margin %v: give a positive percentage, such as 5", *margin))
		}
		o.Margin = *margin / 100
		if *rows != "" {
			if o.Rows, err = regexp.Compile(*rows); err != nil {
				return exit.UsageError(fmt.Errorf("-row: %w", err))
			}
		}
		found, err := compared(inv, sides[0], sides[1], *in, o)
		if err != nil {
			return exit.UsageError(err)
		}
		if *asJSON {
			err = inv.JsonEncoder().Encode(found)
		} else {
			err = found.write(inv.Out)
		}
		if err != nil {
			return exit.EnvironmentError(err)
		}
		// The worse verdict counts.
		if s := found.Store; s != nil && found.Count(compare.Slower) == 0 && verdict(s) != nil {
			return fmt.Errorf("in the store, %w", verdict(s))
		}
		return verdict(found.Comparison)
	}
	return c
}

// compared compares two variants, or two files.
func compared(inv *base.Invocation, a, b, in string, o compare.Options) (none finding, err error) {
	if isFile(a) != isFile(b) {
		if isFile(a) {
			a, b = b, a
		}
		return none, fmt.Errorf("%s is not a file, but %s is: name two variants, or two existing result files", a, b)
	}
	if isFile(a) {
		if in != "" {
			return none, errors.New("-in applies only when comparing two variants: leave it out")
		}
		return compareFiles(inv, a, b, o)
	}
	c, err := compareVariants(inv, a, b, in, o)
	if err != nil && in == "" && !base.Tuned(a) && strings.ContainsAny(a, "./") {
		return none, fmt.Errorf("%s and %s are not files, and cannot be compared as variants: %w", a, b, err)
	}
	return c, err
}

func compareVariants(inv *base.Invocation, a, b, in string, o compare.Options) (none finding, err error) {
	if in == "" {
		newest, err := result.Newest(base.ResultsDir)
		if err != nil {
			return none, err
		}
		in = newest
	}
	r, err := result.Load(in)
	if err != nil {
		return none, err
	}
	if o.Across {
		return none, errors.New("-across applies only when comparing two result files: leave it out")
	}
	a, errA := base.StoredName(a, r.Variants())
	b, errB := base.StoredName(b, r.Variants())
	if err := cmp.Or(errA, errB); err != nil {
		return none, err
	}
	for _, variant := range saved.Judged(inv, r, in).Failed() {
		if variant == a || variant == b {
			return none, fmt.Errorf("%s: %s; fix it, and measure again", in, violated(variant))
		}
	}
	c, err := withStore(r, r, o, func(r *measured.Run) []measured.Row { return pairedRows(r, a, b) },
		func(r, _ *measured.Run) (*compare.Comparison, error) { return compare.Variants(r, a, b, o) })
	if err != nil && !(slices.Contains(r.Variants(), a) && slices.Contains(r.Variants(), b)) {
		return none, fmt.Errorf("%s (-in selects another run): %w", in, err)
	} else if err != nil {
		return none, err
	}
	c.setFiles(in, in)
	c.command = r.Command
	return c, nil
}

// isFile reports whether a side is meant to be a file: it is there, and no folder,
// which may have the name of a variant; or it is named as results are.
func isFile(side string) bool {
	info, err := os.Stat(side)
	return err == nil && !info.IsDir() || slices.Contains([]string{".json", ".bench"}, textfile.Ext(side))
}

// verdict chooses the exit code.
func verdict(c *compare.Comparison) error {
	if n := c.Count(compare.Slower); n > 0 {
		return exit.WithCode(exit.Failed, fmt.Errorf("%d of %d benchmark cases are slower in B", n, len(c.Lines)))
	}
	if !c.Complete() {
		hint := ""
		if slices.ContainsFunc(c.Lines, func(l compare.Line) bool { return l.Verdict == compare.Undecided && l.Dropped > 0 }) {
			hint = "; -disturbed includes the samples affected by external load"
		}
		few := func(l compare.Line) bool { return l.N+l.Dropped < stats.Need(c.Each) }
		headline := func(l compare.Line) bool { return !few(l) && strings.Contains(l.Row, "gc=ballast") }
		if slices.ContainsFunc(c.Lines, few) && slices.ContainsFunc(c.Lines, headline) {
			hint = "; -row gc=ballast selects the headline mode, which has more samples"
		}
		if len(c.Problems) > 0 {
			hint = "; problem in " + format.Line(format.First(c.Problems, 1))
		}
		return exit.WithCode(exit.Inconclusive, fmt.Errorf("inconclusive: %d of %d benchmark cases are undecided, %d are on one side only%s", c.Count(compare.Undecided), len(c.Lines), len(c.OnlyA)+len(c.OnlyB), hint))
	}
	return nil
}
