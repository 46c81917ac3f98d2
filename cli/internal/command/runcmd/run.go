// Package runcmd implements xbench run.
package runcmd

import (
	"context"
	"errors"
	"fmt"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

func Command(inv *base.Invocation) *flagset.Command {
	f, fs := newRunFlags()
	return &flagset.Command{
		Name: "run", ShortUsage: "xbench run [flags]", ShortHelp: "Check and measure the variants, recommend one, and write slides and a report.",
		LongHelp: `Compares rwmutex, sharded, epoch and your own designs. The stages are a short correctness
check, an endurance run of many goroutines on one manager, pinned threads, the padding
of epoch's pool, and YCSB and TPC-B on an MVCC store, with and without added work.
The store decides the ranking.
A variant that violates the contract, grows or stalls its horizon is not recommended.
With named workloads, -trace, -pace or -costs, only the check and those workloads run.
^C keeps what was measured; -resume continues.

EXAMPLES
  xbench run                                       a verdict and five slides, in under a minute
  xbench run -variant all -workload all            every design and every microbenchmark
  xbench run -quick                                a first look
  xbench run -with ./mine                          with your own manager
  xbench run -baseline procarray                   all speed-ups over that variant
  xbench run -details                              with the tables of every mode
  xbench run -variant epoch -endure 1h             an hour on one manager
  xbench run -variant rwmutex,epoch -workload txn  two variants, one workload
  xbench run -workload patterns                    usage patterns of every operation
  xbench run -workload txn-snapshot/active=1000    1000 idle open transactions
  xbench run -workload ycsb-a/ops=10/reads=80      your mix in the store (see xbench list)
  xbench run -workload ycsb-a/work=5us,20us        with your engine's CPU time per transaction
  xbench run -workload ycsb-a,ycsb-a/hold=1s       beside a reader that stays open
  xbench run -variant epoch,epoch/block=512        a variant with a parameter
  xbench run -trace shop.trace -pace 1x            a trace at its recorded pace
  xbench run -threads 2 -cpus 0,2 -duration 10m    longer, on chosen CPUs
  xbench run -rate 200k,2M -workload txn           response times at these rates
  xbench run -explain -workload txn-snapshot       with internal counters
  xbench run -costs                                the cost of each operation
  xbench run -quick -json | jq '.recommendation'   machine-readable output

EXIT CODES
  0    the run is complete, and has no finding; an undecided endurance run is none
  1    a variant violated the contract, crashed, grows or stalls; the results are saved
  2    invalid arguments or input file
  4    a problem with this machine, such as an unwritable folder or failed CPU pinning
  130  interrupted; the results so far are saved, and -resume continues`,
		FlagSet: fs,
		Main:    "variant baseline workload with quick details",
		Groups: []flagset.Group{
			{Title: "OTHER MEASUREMENTS", Flags: "trace pace rate costs explain"},
			{Title: "TIME AND MACHINE", Flags: "duration slices threads cpus pinned gc seed"},
			{Title: "STAGES", Flags: "check endure goroutines memory-cap store rows"},
			{Title: "FILES", Flags: "o plots json resume"},
		},
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			var rec *result.Recorder
			if f.resume != "" {
				var err error
				if rec, f, err = resumed(f); err != nil {
					return exit.UsageError(err)
				}
			}
			if n := (base.Needs{With: f.with, Variant: base.ListWith(f.variant, f.baseline), Save: f.cfg.Dir}); inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			return run(ctx, inv, f, rec)
		}),
	}
}

// run measures, and prints the result. It goes on with rec, if that is not nil.
func run(ctx context.Context, inv *base.Invocation, f *runFlags, rec *result.Recorder) error {
	cfg, err := configure(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	cfg.Resume = rec
	r, err := inv.Measure(ctx, cfg)
	if r == nil {
		return err
	}
	if errors.Is(err, context.Canceled) {
		err = exit.WithCode(exit.Interrupted, fmt.Errorf("interrupted: the results so far are saved; "+
			"resume with %s run -resume %s", base.SelfCommand(), format.Command([]string{r.File.JSONPath()})))
	}
	out := output{runFlags: f, unmeasured: r.Unmeasured}
	if cfg.Costs {
		out.costs = judgedVariants(inv, f, cfg.Variants)
	}
	// After an interruption somebody is waiting for the prompt, and where files
	// cannot be written there is no place for plots.
	draw := (err == nil || errors.Is(err, exit.ErrBroken)) && !cfg.Costs && f.plots
	if exit.Code(err) != exit.Interrupted {
		err = exit.Join(growthAndStalls(r.File.Run()), err)
	}
	return exit.Join(err, present(inv, out, r.File, draw))
}
