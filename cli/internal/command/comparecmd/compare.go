// Package comparecmd implements xbench compare.
package comparecmd

import (
	"context"
	"fmt"
	"regexp"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/verdict/compare"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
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
		found, err := compare.Run(compare.Config{A: sides[0], B: sides[1], In: *in, Dir: base.ResultsDir, Options: o,
			Judged: inv.Stored().Judged})
		if err != nil {
			return exit.UsageError(err)
		}
		if *asJSON {
			err = inv.JsonEncoder().Encode(found)
		} else {
			err = found.Write(inv.Out)
		}
		if err != nil {
			return exit.EnvironmentError(err)
		}
		return found.Err()
	}
	return c
}
