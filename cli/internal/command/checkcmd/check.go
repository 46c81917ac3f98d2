// Package checkcmd implements xbench check.
package checkcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/evidence"
	"xidlab/harness/stress"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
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

func Command(inv *base.Invocation) *ffcli.Command {
	fs := flagset.New("check", &inv.Help)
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
	return &ffcli.Command{
		Name: "check", ShortUsage: "xbench check [flags] [FILE...]", ShortHelp: "Record real threads' calls; check them for linearizability or isolation anomalies.",
		LongHelp: `Runs the benchmark and stress workloads on each variant: pinned, unpinned and
oversubscribed, with the Go GC idle and busy. Every call is recorded and checked
against the contract. A violation is printed, and saved as JSON and HTML with its
history. A fifth of the time goes to 256 workers and to one reader that stays open,
and up to a tenth more to old writers, aborts, pins and unfinished commits.
With FILEs, checks those histories instead (go doc xidlab/harness/history).

With -isolation, runs transactions on an MVCC store and looks for isolation
anomalies; see the manual. FILEs are then transaction histories, as text
(go doc xidlab/harness/isolation) or in Jepsen's EDN or JSON, compressed or not;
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
		UsageFunc: flagset.Usage("variant with quick save",
			flagset.Group{Title: "WHAT TO CHECK", Flags: "workload trace isolation level mutant list"},
			flagset.Group{Title: "TIME AND MACHINE", Flags: "duration threads cpus pinned gc clock seed"},
			flagset.Group{Title: "FILES", Flags: "o recordings"},
		),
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
				if f.isolation {
					levels, err := isolationFiles(inv, f, files)
					passed := "the isolation level holds in " + format.Plural(len(files), "file") +
						" (" + format.List(levels, "and") + ")"
					return inv.Conclude(err, passed, "other levels (-level)", "executions that the files do not record")
				}
				return inv.Conclude(checkFiles(inv, f, files), "nothing in "+format.Plural(len(files), "file")+" contradicts the contract",
					"any answers that are counted as undecided", "why a call never returned, such as a deadlock or a panic", "executions that the files do not record")
			}
			if f.quick && !flagset.IsSet(fs, "duration") {
				f.Duration = QuickDuration
			}
			if err := base.CheckSave(fs, "list"); err != nil {
				return err
			}
			if n := (base.Needs{With: f.with, Variant: f.variant, Sim: f.mutant != "", Save: f.save, Verdict: true}); inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			if f.isolation {
				return isolationVariants(ctx, inv, f)
			}
			return checkVariants(ctx, inv, f)
		},
	}
}

// checkVariants stresses the variants, one after the other, and reports.
func checkVariants(ctx context.Context, inv *base.Invocation, f *checkFlags) error {
	if f.list {
		return render.Scripts(inv.Out)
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
	inv.Note(notes...)
	save, err := base.NewSaver(inv, f.save, evidence.KindCheck)
	if err != nil {
		return err
	}
	lacks := map[string][]string{} // asked first: New may block once a manager has
	gaps := map[string][]string{}
	var checks []*Subject
	for _, s := range subjects {
		checks = append(checks, NewSubject(inv, s))
		lacks[s.Name], gaps[s.Name] = lifecycle.Ask(s.New, coretest.Lacks), lifecycle.Ask(s.New, unchecked)
		if f.Trace != "" && base.SessionsOnly(s) {
			gaps[s.Name] = append(gaps[s.Name], "any savepoints and SSI of the trace")
		}
	}
	if f.Trace != "" {
		gaps[""] = []string{"the trace as a whole (each recording replays one part of about " + format.Compact(excerptOps) + " operations)"}
		if f.Workload == "" {
			gaps[""] = append(gaps[""], "the workloads that provoke races (leave out -trace)")
		}
	}
	scaled, workers := scaleResults{}, scaleWorkers(f, cfg)
	suite := conformance{}
	for i, s := range subjects {
		if r := checks[i].Conformance(ctx); r != nil {
			suite[s.Name] = r
		}
	}
	defer sched.Perturb(f.Seed)() // in a sim build only it does something

	began := time.Now()
	show := render.NewProgress(inv.Log)
	var reports []*stress.Report
	var unwritten error
	told := map[string]string{} // the failures of engines, in their own calls
	for i, s := range subjects {
		if err != nil || suite.blocked(s.Name) || checks[i].Unfit { // a failure in the suite is reported even so
			reports = append(reports, new(stress.Report))
			told[s.Name] = checks[i].Conclude(ctx)
			continue
		}
		cfg.Name, cfg.Manager = s.Name, eitherSize(s)
		cfg.Budget = f.Duration / time.Duration(len(subjects)) // however long others took: on a busy machine it is more
		cfg.Progress = show.Part(i, len(subjects), cfg.Budget)
		scaleBudget := ScaleBudget(cfg.Budget)
		if workers > 0 {
			cfg.Budget -= scaleBudget
		}
		if f.recordings != "" {
			cfg.Recorded = saveInto(f.recordings)
		}
		var rep *stress.Report
		rep, err = checks[i].Record(ctx, *cfg)
		reports = append(reports, rep)
		if show.Clear(); rep.Violation != nil {
			unwritten = exit.Join(unwritten, checks[i].WriteViolation(f.out, rep))
		}
		if err == nil && workers > 0 {
			scaled[s.Name] = checks[i].Scale(ctx, workers, scaleBudget, rep)
			err = ctx.Err()
		}
		told[s.Name] = checks[i].Conclude(ctx)
		if err != nil && len(suite) == 0 {
			break
		}
	}
	show.Clear()
	broken := brokenBy(subjects, reports, suite, scaled)
	if broken == nil { // the table would push a failure off the screen
		unwritten = exit.Join(unwritten, render.Check(inv.Out, cfg, base.Measured(subjects), reports, lacks))
		fmt.Fprintln(inv.Out)
	} else if inv.Test != nil {
		fmt.Fprintln(inv.Out, inv.Test.Rerun, "repeats the check; with -artifacts, it keeps any saved files")
	} else {
		fmt.Fprintf(inv.Out, "%s %s repeats the check, although real threads may take another schedule\n", base.SelfCommand(), format.Line(format.Command(inv.Args)))
	}
	inv.LabelModels(f.variant, f.mutant)
	unwritten = exit.Join(unwritten, save.Save(inv, err != nil, func(e *evidence.File) {
		e.Check = scaled.addTo(suite.addTo(checkEvidence(f, cfg, subjects, reports, lacks, time.Since(began))))
		for i := range e.Check.Subjects {
			s := &e.Check.Subjects[i]
			s.Violation = cmp.Or(told[s.Subject], s.Violation)
		}
	}))
	switch {
	case errors.Is(err, context.Canceled):
		err = exit.WithCode(exit.Interrupted, errors.New("interrupted: the results cover only the histories checked so far"))
	case err != nil:
		err = exit.EnvironmentError(err)
	default:
		err = idleOn(subjects, reports, suite)
	}
	inv.Verdict = checkVerdict(subjects, reports, suite, scaled, gaps, racesFound(), cmp.Or(broken, err))
	return exit.Join(broken, exit.Join(err, unwritten))
}

// brokenBy is the error of the variants that broke a promise.
func brokenBy(subjects []variants.Variant, reports []*stress.Report, suite conformance, scaled scaleResults) error {
	var wrong []string
	for i, r := range reports {
		if r.Violation != nil || suite.failed(subjects[i].Name) || scaled[subjects[i].Name].Violation != "" {
			wrong = append(wrong, subjects[i].Name)
		}
	}
	if wrong == nil {
		return nil
	}
	return fmt.Errorf("%w by %s", exit.ErrBroken, strings.Join(wrong, ", "))
}

// idleOn is the error of those on which hardly anything overlapped, unless what was
// recorded was wrong or too little to tell.
func idleOn(subjects []variants.Variant, reports []*stress.Report, suite conformance) error {
	var idle []string
	skipped := 0
	for i, r := range reports {
		if r.Cells == 0 && r.Left == 0 && len(r.Notes) > 0 { // its notes name the workloads
			skipped++
			continue
		}
		if r.Violation == nil && !suite.failed(subjects[i].Name) && r.Idle() {
			idle = append(idle, subjects[i].Name)
		}
	}
	if skipped == len(reports) {
		return exit.UsageError(errors.New("every chosen workload was skipped for lack of a capability: choose others with -workload or -variant"))
	}
	if idle == nil {
		return nil
	}
	return exit.EnvironmentError(fmt.Errorf("vacuous check: hardly any operations overlapped on %s; use two idle CPUs, or -threads 8 and a longer -duration", strings.Join(idle, ", ")))
}

// eitherSize returns a constructor that gives every third manager the small sizes of v. A recording
// is too short to cross most thresholds of the default sizes.
func eitherSize(v variants.Variant) func() core.Manager {
	var made atomic.Int64
	return func() core.Manager {
		if made.Add(1)%3 == 0 {
			return v.Small()
		}
		return v.New()
	}
}

// checkSubjects returns what to stress, and switches a mutant on until off is
// called.
func checkSubjects(inv *base.Invocation, f *checkFlags) (subjects []variants.Variant, off func(), err error) {
	if f.mutant == "" {
		subjects, err = inv.ChosenVariants(f.variant)
		for _, v := range subjects {
			if _, err := inv.CommitWait(v); err != nil {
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
