package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/render"
	"xidlab/harness"
	"xidlab/harness/costs"
	"xidlab/harness/pin"
	"xidlab/harness/plot"
	"xidlab/harness/result"
)

const (
	// builtinTrace is the name of the workload that replays trace.Pgbench.
	builtinTrace = "pgbench-mixed"

	// What a run may take. The plots, and what the shell and the compiler add,
	// come on top.
	usualDuration = 100 * time.Second
	quickDuration = 8 * time.Second
)

// runFlags are the flags of xbench run, as typed.
type runFlags struct {
	set *flag.FlagSet

	quick, json, costs, explain, plots            bool
	variant, workload, trace, pace, threads, cpus string
	rate, resume                                  string
	duration                                      time.Duration
	slices                                        int
	seed                                          uint64
	out, gc                                       string
	pinned                                        pinnedFlag
}

// newRunFlags returns the flags of xbench run, and their set.
func newRunFlags(help io.Writer) (*runFlags, *flag.FlagSet) {
	fs := newFlagSet("run", help)
	f := &runFlags{set: fs}
	fs.StringVar(&f.resume, "resume", "", "go on with the interrupted run of the result `FILE`, as it was begun;\n\talone")
	fs.BoolVar(&f.quick, "quick", false, "a first look: pinned only, and short")
	fs.BoolVar(&f.costs, "costs", false, "judge what the operations of "+strings.Join(costs.Variants(), ", ")+" cost\n\tby what they are meant to cost; with -variant, show any")
	fs.BoolVar(&f.explain, "explain", false, "say why: what the variants themselves counted, such as retries and\n\tsegments of the log")
	fs.StringVar(&f.variant, "variant", "", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.workload, "workload", "", "only these workloads, `NAME,...` (see xbench list)")
	fs.StringVar(&f.trace, "trace", "", "replay the trace of `FILE`, made by xbench import; alone unless\n\t-workload is given too")
	fs.StringVar(&f.pace, "pace", paceMax, "replay traces as fast as possible (max), or at a multiple of the\n\trecorded pace (1x)")
	fs.StringVar(&f.rate, "rate", "", "measure response times of requests too, at so many ops per second of\n\tall threads together, `N,...` (such as 200k or 1.5M), and in a closed loop")
	fs.StringVar(&f.threads, "threads", "", "only these numbers of threads, `N,...` (default: 1 to all CPUs)")
	fs.StringVar(&f.cpus, "cpus", "", "use only these CPUs, a `LIST` such as 0-3,8 (default: all that are allowed)")
	fs.DurationVar(&f.duration, "duration", usualDuration, "about how long to measure; many rows take longer; with -quick the\n\tdefault is "+quickDuration.String()+", with -costs "+costsDuration.String()+", with both "+quickCostsDuration.String())
	fs.IntVar(&f.slices, "slices", 0, "measure each row in `N` slices (default: as fits the duration)")
	fs.Uint64Var(&f.seed, "seed", 1, "of everything random")
	fs.BoolVar(&f.json, "json", false, "write the results as JSON to the standard output instead of tables")
	fs.StringVar(&f.out, "o", resultsDir, "write the results into a folder of this machine's under `DIR`")
	fs.BoolVar(&f.plots, "plots", true, "draw plots beside the results (xbench plot does so later)")
	fs.StringVar(&f.gc, "gc", "", "garbage collector while measuring: off, ballast (a live heap of\n\t64 MiB), a GOGC percentage, or several, `MODE,...` (default: off,\n\tand without -quick, pinned, ballast too)")
	fs.Var(&f.pinned, "pinned", "pin workers to CPUs: true, false or both (default: both; with\n\t-quick true; false where the system does not permit it)")
	return f, fs
}

func runCommand(inv *invocation) *ffcli.Command {
	f, fs := newRunFlags(&inv.help)
	return &ffcli.Command{
		Name: "run", ShortUsage: "xbench run [flags]", ShortHelp: "Measure variants, and write tables, plots and result files.",
		LongHelp: `Every variant runs every workload with 1 thread to as many as there are CPUs,
pinned and not, in short slices that are interleaved with those of the others.
^C ends it within a moment; what was measured is kept, and -resume goes on with it.

EXAMPLES
  xbench run                                       everything: two minutes
  xbench run -quick                                a first look: a quarter of a minute
  xbench run -variant rwmutex,epoch -workload txn  two variants, one workload
  xbench run -workload txn-snapshot/active=1000    any number of idle transactions
  xbench run -trace shop.trace -pace 1x            a recorded workload, as recorded
  xbench run -threads 2 -cpus 0,2 -duration 10m    longer, on chosen CPUs
  xbench run -rate 200k,2M -workload txn           response times at these rates
  xbench run -explain -workload txn-snapshot       with counters that say why
  xbench run -costs                                what each operation costs: under three minutes
  xbench run -quick -json | jq '.rows[].variant'   for machines

` + exitHelp,
		FlagSet: fs,
		Exec: noArguments(func(ctx context.Context) error {
			var rec *result.Recorder
			if f.resume != "" {
				var err error
				if rec, f, err = resumed(fs, f.resume); err != nil {
					return usageError(err)
				}
			} else if !isSet(fs, "duration") {
				f.duration = defaultDuration(f)
			}
			return run(ctx, inv, f, rec)
		}),
	}
}

// resumed returns the recorder of a partial run, and the flags that it was begun
// with.
func resumed(fs *flag.FlagSet, path string) (*result.Recorder, *runFlags, error) {
	others := ""
	fs.Visit(func(set *flag.Flag) {
		if set.Name != "resume" {
			others += " -" + set.Name
		}
	})
	if others != "" {
		return nil, nil, fmt.Errorf("-resume goes on as the run was begun: leave out%s", others)
	}
	rec, err := result.Resume(path)
	if err != nil {
		return nil, nil, err
	}
	line := rec.Run().Command
	f, began := newRunFlags(io.Discard)
	if len(line) < 2 || line[0] != "xbench" || line[1] != "run" || began.Parse(line[2:]) != nil || f.resume != "" {
		return nil, nil, fmt.Errorf("resume: %s was begun with %q, which is no xbench run: start a new one", path, strings.Join(line, " "))
	}
	if !isSet(began, "duration") {
		f.duration = defaultDuration(f)
	}
	return rec, f, nil
}

func defaultDuration(f *runFlags) time.Duration {
	switch {
	case f.quick && f.costs:
		return quickCostsDuration
	case f.costs:
		return costsDuration
	case f.quick:
		return quickDuration
	}
	return usualDuration
}

// run measures and reports. It goes on with rec, if that is not nil.
func run(ctx context.Context, inv *invocation, f *runFlags, rec *result.Recorder) error {
	started := time.Now()
	top := inv.topology()
	cfg, notes, err := configure(inv, f, top)
	if err != nil {
		return err
	}
	if cfg.Paced {
		notes = append(notes, "at a pace, ns/op is mostly waiting: read the latencies; -duration says how far into the trace a slice gets")
	}
	inv.note(notes...)
	defer setProcs(top)()
	cfg.Clock = inv.clock()
	env := result.ReadEnv(top, cfg.Clock)
	most := slices.Max(cfg.Threads)
	if quota, err := strconv.ParseFloat(env.Quota, 64); err == nil && quota < float64(most) {
		fmt.Fprintf(inv.log, "note: a cgroup limits this process to %v CPUs: with %d threads it will be stopped now and then\n", quota, most)
	}
	if rec == nil {
		rec, err = result.Create(f.out, result.Run{
			Xbench: version(), Command: append([]string{"xbench"}, inv.args...), Seed: f.seed,
			Started: started, Env: env,
		})
		if err != nil {
			return environmentError(err)
		}
	} else if d := rec.Run().Env.Differences(env); d != nil {
		return environmentError(fmt.Errorf("resume: %s was begun on another machine: %s; start a new run here", rec.JSONPath(), strings.Join(d, ", ")))
	}
	show := render.NewProgress(inv.log)
	cfg.Progress = show.Show
	notes, err = inv.measure(ctx, *cfg, rec)
	show.Clear()
	inv.note(notes...)
	if err == nil {
		err = rec.Finish(time.Now())
	}
	switch {
	case errors.Is(err, context.Canceled):
		err = &codedError{exitInterrupted, fmt.Errorf("interrupted: what was measured so far is in %s; go on with xbench run -resume", rec.JSONPath())}
	case err != nil && !errors.Is(err, harness.ErrBroken):
		err = environmentError(err)
	}
	// After an interruption somebody is waiting for the prompt, and where files
	// cannot be written there is no place for plots.
	draw := (err == nil || errors.Is(err, harness.ErrBroken)) && !f.costs && f.plots
	return join(err, present(inv, f, rec, cfg, draw))
}

// present draws the plots and writes what was measured. All files are there before
// the first word is: whoever reads the output slowly, or stops, costs none.
func present(inv *invocation, f *runFlags, rec *result.Recorder, cfg *harness.Config, draw bool) (err error) {
	r := rec.Run()
	plots := 0
	if draw && len(r.Rows) > 0 {
		files, plotErr := plot.Write(plot.Charts(r), plotBase(rec.JSONPath()))
		plots = len(files)
		if plotErr != nil {
			defer func() { err = join(environmentError(plotErr), err) }()
		}
	}
	if err := words(inv, f, rec, r, cfg, plots); err != nil {
		return environmentError(fmt.Errorf("%w; the results are in %s", err, rec.JSONPath()))
	}
	return nil
}

// words writes what was measured, and where it and the plots are.
func words(inv *invocation, f *runFlags, rec *result.Recorder, r *result.Run, cfg *harness.Config, plots int) (err error) {
	paths := inv.out
	var lines []costs.Line
	if f.costs {
		lines = judgeCosts(inv, f, r, cfg)
	}
	if f.json {
		paths = inv.log
		out := struct {
			*result.Run
			Costs    []costs.Line     `json:"costs,omitempty"`
			Scaling  []result.Scaling `json:"scaling,omitempty"`
			Warnings []string         `json:"warnings,omitempty"`
		}{r, lines, r.Scalings(), result.Warnings(r)}
		err = inv.jsonEncoder().Encode(out)
	} else if f.costs {
		err = costs.Write(inv.out, r, lines)
	} else if len(r.Rows) > 0 {
		err = render.Run(inv.out, r)
	}
	if err == nil && f.explain && !f.json {
		err = render.Explanation(inv.out, r)
	}
	if err != nil {
		return err
	}
	where := fmt.Sprintf("\nresults  %s  (benchstat -col /variant reads it)\n         %s\n", rec.BenchPath(), rec.JSONPath())
	if plots > 0 {
		where += fmt.Sprintf("plots    %s-*.svg and .png, %d files\n", plotBase(rec.JSONPath()), plots)
	}
	_, err = io.WriteString(paths, where)
	return err
}

// configure turns flags into what to measure. Its notes say what will be
// different from what a reader expects.
func configure(inv *invocation, f *runFlags, top pin.Topology) (cfg *harness.Config, notes []string, err error) {
	if f.duration <= 0 {
		return nil, nil, usageError(fmt.Errorf("-duration %v measures nothing: give a positive one, such as -duration 30s", f.duration))
	}
	if f.slices < 0 {
		return nil, nil, usageError(fmt.Errorf("-slices %d: give a positive number", f.slices))
	}
	cfg = &harness.Config{Budget: f.duration, Slices: f.slices, Seed: f.seed, Paced: f.pace != paceMax, Explained: f.explain}
	if cfg.Rates, err = parseRates(f.rate); err != nil {
		return nil, nil, usageError(err)
	}
	if cfg.Rates != nil && cfg.Paced {
		return nil, nil, usageError(errors.New("-rate and -pace: a trace at its own pace has no other rate; leave out one of them"))
	}
	variant, ofLoads := f.variant, chosenLoads
	if f.costs {
		if err := costsAlone(f); err != nil {
			return nil, nil, usageError(err)
		}
		variant, ofLoads = costVariants(inv, f), costLoads
	}
	chosen, err := inv.chosenVariants(variant)
	if err != nil {
		return nil, nil, usageError(err)
	}
	cfg.Variants = measured(chosen)
	if cfg.Loads, err = ofLoads(f); err != nil {
		return nil, nil, usageError(err)
	}
	if cfg.CPUs, err = chosenCPUs(f.cpus, top); err != nil {
		return nil, nil, usageError(err)
	}
	if cfg.Threads, err = chosenThreads(f.threads, len(cfg.CPUs)); err != nil {
		return nil, nil, usageError(err)
	}
	if f.costs {
		measureCosts(f, cfg)
	}
	pinned := f.pinned
	if pinned == pinnedAuto {
		pinned = pinnedBoth
		if f.quick || f.costs {
			pinned = pinnedTrue
		}
	}
	if most := slices.Max(cfg.Threads); most > len(cfg.CPUs) {
		note := fmt.Sprintf("%d threads share %d CPUs: these are figures of the scheduler too", most, len(cfg.CPUs))
		if f.pinned == pinnedAuto {
			// Pinned to one CPU, threads wait for a turn of the kernel's, of which a
			// program that serves many clients as goroutines knows nothing.
			pinned = pinnedFalse
			note += "; so everything is measured unpinned (-pinned=true insists)"
		}
		notes = append(notes, note)
	}
	if pinned != pinnedFalse {
		if err := inv.tryPins(cfg.CPUs); err != nil {
			if f.pinned != pinnedAuto {
				return nil, nil, environmentError(fmt.Errorf("%w; -pinned=false does without", err))
			}
			notes = append(notes, fmt.Sprintf("%v: everything is measured unpinned, and marked so", err))
			pinned = pinnedFalse
		}
	}
	if cfg.Modes, err = chosenModes(f, pinned); err != nil {
		return nil, nil, usageError(err)
	}
	return cfg, notes, nil
}

// chosenModes returns the modes of the list of collectors, each once. By default
// the collector is off, so that nobody is charged for its work; but then nobody
// gets memory back from it either, and what allocates pays for fresh pages. So
// there are pinned rows with a ballast too, as far as there is time.
func chosenModes(f *runFlags, pinned pinnedFlag) (modes []harness.Mode, err error) {
	add := func(pinned bool, gc harness.GC) {
		if m := (harness.Mode{Pinned: pinned, GC: gc}); !slices.Contains(modes, m) {
			modes = append(modes, m)
		}
	}
	list := split(f.gc)
	if f.gc == "" {
		list = []string{string(harness.GCOff)}
	}
	for _, s := range list {
		gc, err := harness.ParseGC(s)
		if err != nil {
			return nil, fmt.Errorf("-gc: %w", err)
		}
		if pinned != pinnedFalse {
			add(true, gc)
		}
		if pinned != pinnedTrue {
			add(false, gc)
		}
	}
	if f.gc == "" && !f.quick && !f.costs && pinned != pinnedFalse {
		add(true, harness.GCBallast)
	}
	return modes, nil
}
