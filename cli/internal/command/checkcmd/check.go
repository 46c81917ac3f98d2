// Package checkcmd implements xbench check.
package checkcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/check"
	"xidlab/harness/check/survey"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/variants"
)

const (
	checkDuration = 90 * time.Second
	QuickDuration = 15 * time.Second
)

// checkFlags are the flags of xbench check, as typed.
type checkFlags struct {
	set  *flag.FlagSet
	with base.WithFlag

	Settings

	quick, list, isolation  bool
	levels, variant, mutant string
	recordings, save, out   string
}

func Command(inv *base.Invocation) *flagset.Command {
	fs := flagset.New("check")
	f := &checkFlags{set: fs}
	f.with.Define(fs)
	fs.BoolVar(&f.quick, "quick", false, "shorten the check to "+QuickDuration.String())
	flagset.List(fs, &f.variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.mutant, "mutant", "", "check the mutant `NAME` (see xbench mutants -list)")
	flagset.List(fs, &f.Workload, "workload", "only these workloads, `NAME,...` (see -list and xbench list)")
	fs.StringVar(&f.Trace, "trace", "", "replay the trace `FILE` from xbench import; other workloads run only\n\tif -workload names them")
	fs.BoolVar(&f.isolation, "isolation", false, "look for isolation anomalies on an MVCC store, or in the FILEs")
	flagset.List(fs, &f.levels, "level", "with -isolation: the levels to run, `NAME,...`, or the level to check\n\tFILEs against (default: the levels in the file, or serializable)")
	fs.BoolVar(&f.list, "list", false, "list the stress workloads and exit")
	fs.DurationVar(&f.Duration, "duration", checkDuration, "approximate total time; with -quick the default is "+QuickDuration.String())
	flagset.List(fs, &f.Threads, "threads", "worker counts, `N,...` (default: the CPU count, at least 2, and\n\tfour times that)")
	flagset.List(fs, &f.CPUs, "cpus", "use only these CPUs, a `LIST` such as 0-3,8 (default: all that are allowed)")
	fs.Var(&f.Pinned, "pinned", "pin workers to CPUs: true, false or both (default: both; false where\n\tthe system does not permit it)")
	fs.StringVar(&f.Clock, "clock", "both", "timestamps: tsc (time stamp counter, widened by CPU skew),\n\tcounter (exact, but contended), or both")
	fs.StringVar(&f.Pressure, "gc", "both", "when the Go GC runs: calm (between recordings), pressure (continuously), or both")
	fs.Uint64Var(&f.Seed, "seed", 1, "seed for the workloads")
	fs.StringVar(&f.recordings, "recordings", "", "save every recorded history in `DIR`")
	base.SaveFlag(fs, &f.save)
	fs.StringVar(&f.out, "o", "violations", "write violations to `DIR`")
	return &flagset.Command{
		Name: "check", ShortUsage: "xbench check [flags] [FILE...]", ShortHelp: "Record real threads' calls; check them for linearizability or isolation anomalies.",
		LongHelp: `Runs the benchmark and stress workloads on each variant: pinned, unpinned and
oversubscribed, with the Go GC idle and busy. Every call is recorded and checked
against the contract. A violation is printed, and saved as JSON and HTML with its
history. A fifth of the time goes to 256 workers and to one reader that stays open,
and up to a tenth more to old writers, aborts, pins and unfinished commits.
With FILEs, checks those histories instead (go doc xidlab/harness/check/internal/history).

With -isolation, runs transactions on an MVCC store and looks for isolation
anomalies; see the manual. FILEs are then transaction histories, as text
(go doc xidlab/harness/internal/isolation) or in Jepsen's EDN or JSON, compressed or not;
- is standard input. -level then also takes strong-session-LEVEL and strict-LEVEL.

EXAMPLES
  xbench check                            all variants, in 90 s
  xbench check -quick                     a first look, in 15 s
  xbench check -with ./mine -variant mine your manager, with the conformance suite
  xbench check -variant epoch -duration 10m
  xbench check -workload stress/guards,retain -threads 8
  xbench check -recordings kept && xbench check kept/*.history
  xbench check -save results              for xbench report
  xbench check mine.txt                   a history in text format
  xbench check -isolation                 anomalies by isolation level and variant
  xbench check -isolation history.edn     a Jepsen history

EXIT CODES
  0    no violation was found
  1    a contract violation, a crash of the manager, or an anomaly that the isolation level forbids
  2    invalid arguments or input file
  3    -isolation cannot decide whether the level holds in a FILE, or a recording
       ends with a call that never returned
  4    the check was vacuous: too few operations overlapped, or an expected anomaly
       did not occur; or a problem with this machine, such as an unwritable folder
  130  interrupted; the results cover the histories checked so far`,
		FlagSet: fs,
		Main:    "variant with quick save",
		Groups: []flagset.Group{
			{Title: "WHAT TO CHECK", Flags: "workload trace isolation level mutant list"},
			{Title: "TIME AND MACHINE", Flags: "duration threads cpus pinned gc clock seed"},
			{Title: "FILES", Flags: "o recordings"},
		},
		Exec: func(ctx context.Context, args []string) error {
			files, err := flagset.Interleaved(fs, args)
			if err != nil {
				return err
			}
			if !f.isolation && f.levels != "" {
				return exit.UsageError(errors.New("-level requires -isolation"))
			}
			if len(f.with) > 0 && (len(files) > 0 || f.mutant != "") {
				return exit.UsageError(errors.New("-with adds a manager to run, but FILEs and -mutant do not use it: leave one of them out"))
			}
			if len(files) > 0 {
				return checkFiles(inv, f, files)
			}
			if f.quick && !flagset.IsSet(fs, "duration") {
				f.Duration = QuickDuration
			}
			if err := base.CheckSave(fs, "list"); err != nil {
				return err
			}
			if n := (base.Needs{With: f.with, Variant: f.variant, Mutants: f.mutant != "", Save: f.save, Verdict: true}); inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			if f.isolation {
				return isolationVariants(ctx, inv, f)
			}
			return checkVariants(ctx, inv, f)
		},
	}
}

// checkFiles judges histories of calls or, with -isolation, of transactions.
func checkFiles(inv *base.Invocation, f *checkFlags, files []string) error {
	others, doing := []string{"variant", "mutant", "workload", "recordings", "save", "quick"}, "recording"
	if f.isolation {
		others, doing = append(others, "trace"), "running transactions"
	}
	if name := flagset.FirstChanged(f.set, others...); name != "" {
		return exit.UsageError(fmt.Errorf("-%s applies only to %s, not to checking FILEs: leave it out", name, doing))
	}
	const unrecorded = "executions that the files do not record"
	o, counted := check.Output{Out: inv.Out, Dir: f.out, Self: base.SelfCommand()}, format.Plural(len(files), "file")
	if f.isolation {
		levels, err := survey.Files(files, f.levels, o)
		return inv.Conclude(err, "the isolation level holds in "+counted+" ("+format.List(levels, "and")+")",
			"other levels (-level)", unrecorded)
	}
	return inv.Conclude(check.Histories(files, o), "nothing in "+counted+" contradicts the contract",
		"any answers that are counted as undecided", "why a call never returned, such as a deadlock or a panic", unrecorded)
}

func checkVariants(ctx context.Context, inv *base.Invocation, f *checkFlags) error {
	if f.list {
		w := format.Columns(inv.Out)
		for _, s := range check.Scripts() {
			fmt.Fprintf(w, "%s\t%s\n", s.Name(), s.Summary())
		}
		return w.Flush()
	}
	subjects, off, err := checkSubjects(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	defer off()
	top, leave, err := enterLimits(inv, f.CPUs)
	if err != nil {
		return err
	}
	defer leave()
	cfg, notes, err := Configure(inv, &f.Settings, top)
	if err != nil {
		return err
	}
	cfg.Started = func() { inv.Note(notes...) }
	save, err := base.NewSaver(inv, f.save, evidence.KindCheck)
	if err != nil {
		return err
	}
	show := render.NewProgress(inv.Log)
	cfg.Variants, cfg.Budget = subjects, f.Duration/time.Duration(len(subjects))
	cfg.Out, cfg.Dir, cfg.Recordings, cfg.Progress = show.Above(inv.Out), f.out, f.recordings, show.Part(0, 1, f.Duration)
	r, err := inv.Check(ctx, cfg)
	if show.Clear(); r == nil {
		return err
	}
	if r.Table == "" {
		fmt.Fprintf(inv.Out, "%s %s repeats the check, although real threads may take another schedule\n", cfg.Self, format.Line(format.Command(inv.Args)))
	} else {
		fmt.Fprintln(inv.Out, r.Table)
	}
	inv.LabelModels(f.variant, f.mutant)
	if inv.Verdict = r.Verdict; errors.Is(err, context.Canceled) {
		err = exit.ErrPartial
	}
	return exit.Join(r.Err, exit.Join(err, save.Save(inv, r.Partial, func(e *evidence.File) { e.Check = r.Evidence })))
}

// isolationVariants shows which anomalies each level shows on each variant.
func isolationVariants(ctx context.Context, inv *base.Invocation, f *checkFlags) error {
	if f.list {
		return survey.List(inv.Out)
	}
	if name := flagset.FirstChanged(f.set, "trace", "threads", "recordings"); name != "" {
		return exit.UsageError(fmt.Errorf("-%s has no meaning with -isolation", name))
	}
	subjects, off, err := checkSubjects(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	defer off()
	if err := f.checkDuration(); err != nil {
		return err
	}
	if f.CPUs != "" { // otherwise the Go runtime's default holds, which follows the quota
		_, leave, err := enterLimits(inv, f.CPUs)
		if err != nil {
			return err
		}
		defer leave()
	}
	save, err := base.NewSaver(inv, f.save, evidence.KindIsolation)
	if err != nil {
		return err
	}
	show := render.NewProgress(inv.Log)
	r, unwritten := inv.Survey(ctx, survey.Config{
		Variants: subjects, Workloads: flagset.Split(f.Workload), Levels: flagset.Split(f.levels), Seed: f.Seed,
		Budget: f.Duration, Progress: show.Part(0, 1, f.Duration),
		Output: check.Output{Out: show.Above(inv.Out), Dir: f.out, Self: base.SelfCommand()},
		Flags: func(name string) string {
			if f.mutant != "" {
				return "-mutant " + name
			}
			return "-variant " + name + f.with.Suffix()
		},
	})
	if show.Clear(); r == nil {
		return unwritten
	}
	fmt.Fprint(inv.Out, r.Table)
	inv.LabelModels(f.variant, f.mutant)
	inv.Verdict = r.Verdict
	unsaved := save.Save(inv, r.Partial, func(e *evidence.File) { e.Isolation = r.Evidence })
	return exit.Join(r.Err, exit.Join(unwritten, unsaved))
}

// checkSubjects returns what to stress, and switches a mutant on until off is
// called.
func checkSubjects(inv *base.Invocation, f *checkFlags) (subjects []variants.Variant, off func(), err error) {
	if f.mutant == "" {
		subjects, err = inv.ChosenVariants(f.variant)
		for _, v := range subjects {
			if _, err := inspect.CommitWait(v, inv.Now); err != nil {
				return nil, nil, err
			}
		}
		return inv.Resolved(subjects), func() {}, err
	}
	if f.variant != "" {
		return nil, nil, errors.New("-variant and -mutant cannot be combined: leave one of them out")
	}
	open, off, err := openMutant(f.mutant)
	return []variants.Variant{{Name: f.mutant, New: open}}, off, err
}
