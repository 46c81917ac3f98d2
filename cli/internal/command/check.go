package command

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xidlab/core"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/render"
	"xidlab/core/coretest"
	"xidlab/harness"
	"xidlab/harness/evidence"
	"xidlab/harness/pin"
	"xidlab/harness/record"
	"xidlab/harness/stress"
	"xidlab/harness/workload"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/oltp"
	"xidlab/internal/parameter"
	"xidlab/internal/sched"
	"xidlab/variants"
)

const (
	checkDuration      = 90 * time.Second
	checkQuickDuration = 15 * time.Second
)

// checkFlags are the flags of xbench check, as typed.
type checkFlags struct {
	set  *flag.FlagSet
	with withFlag

	quick, list, isolation           bool
	levels                           string
	variant, mutant, workload, trace string
	cpus                             string
	threads, clock, pressure         string
	duration                         time.Duration
	seed                             uint64
	recordings, save, out            string
	pinned                           pinnedFlag
}

func checkCommand(inv *invocation) *ffcli.Command {
	fs := newFlagSet("check", &inv.help)
	f := &checkFlags{set: fs}
	f.with.define(fs)
	fs.BoolVar(&f.quick, "quick", false, "shorten the check to "+checkQuickDuration.String())
	fs.StringVar(&f.variant, "variant", "", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.mutant, "mutant", "", "check the mutant `NAME` (see xbench mutants -list)")
	fs.StringVar(&f.workload, "workload", "", "only these workloads, `NAME,...` (see -list and xbench list)")
	fs.StringVar(&f.trace, "trace", "", "replay the trace `FILE` from xbench import; other workloads run only\n\tif -workload names them")
	fs.BoolVar(&f.isolation, "isolation", false, "look for isolation anomalies on an MVCC store, or in the FILEs")
	fs.StringVar(&f.levels, "level", "", "with -isolation: the levels to run, `NAME,...`, or the level to check\n\tFILEs against (default: the levels in the file)")
	fs.BoolVar(&f.list, "list", false, "list the stress workloads and exit")
	fs.DurationVar(&f.duration, "duration", checkDuration, "approximate total time; with -quick the default is "+checkQuickDuration.String())
	fs.StringVar(&f.threads, "threads", "", "worker counts, `N,...` (default: the CPU count, at least 2, and\n\tfour times that)")
	fs.StringVar(&f.cpus, "cpus", "", "use only these CPUs, a `LIST` such as 0-3,8 (default: all that are allowed)")
	fs.Var(&f.pinned, "pinned", "pin workers to CPUs: true, false or both (default: both; false where\n\tthe system does not permit it)")
	fs.StringVar(&f.clock, "clock", "both", "timestamps: tsc (time stamp counter, widened by CPU skew),\n\tcounter (exact, but contended), or both")
	fs.StringVar(&f.pressure, "gc", "both", "when the Go GC runs: calm (between recordings), pressure (continuously), or both")
	fs.Uint64Var(&f.seed, "seed", 1, "seed for the workloads")
	fs.StringVar(&f.recordings, "recordings", "", "save every recorded history in `DIR`")
	saveFlag(fs, &f.save)
	fs.StringVar(&f.out, "o", "violations", "write violations to `DIR`")
	return &ffcli.Command{
		Name: "check", ShortUsage: "xbench check [flags] [FILE...]", ShortHelp: "Record real threads' calls; check them for linearizability or isolation anomalies.",
		LongHelp: `Runs the benchmark and stress workloads on each variant: pinned, unpinned and
oversubscribed, with the Go GC idle and busy. Every call is recorded and checked
against the contract. A violation is printed, and saved as JSON and HTML with its
history. With FILEs, checks those histories instead (go doc xidlab/harness/history).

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
		Exec: func(ctx context.Context, args []string) error {
			files, err := interleaved(fs, args)
			if err != nil {
				return err
			}
			if !f.isolation && f.levels != "" {
				return usageError(errors.New("-level requires -isolation"))
			}
			if len(f.with) > 0 && (len(files) > 0 || f.mutant != "") {
				return usageError(errors.New("-with adds a manager to run, but FILEs and -mutant do not use it: leave one of them out"))
			}
			if len(files) > 0 {
				if f.isolation {
					levels, err := isolationFiles(ctx, inv, f, files)
					passed := "the isolation level holds in " + format.Plural(len(files), "file") +
						" (" + format.List(levels, "and") + ")"
					return inv.conclude(err, passed, "other levels (-level)", "executions that the files do not record")
				}
				return inv.conclude(checkFiles(ctx, inv, f, files), "nothing in "+format.Plural(len(files), "file")+" contradicts the contract",
					"any answers that are counted as undecided", "why a call never returned, such as a deadlock or a panic", "executions that the files do not record")
			}
			if f.quick && !isSet(fs, "duration") {
				f.duration = checkQuickDuration
			}
			if err := checkSave(fs, "list"); err != nil {
				return err
			}
			if n := (needs{with: f.with, variant: f.variant, sim: f.mutant != "", save: f.save, verdict: true}); inv.lacks(n) {
				return inv.rebuild(ctx, n)
			}
			if f.isolation {
				return isolationVariants(ctx, inv, f)
			}
			return checkVariants(ctx, inv, f)
		},
	}
}

// checkVariants stresses the variants, one after the other, and reports.
func checkVariants(ctx context.Context, inv *invocation, f *checkFlags) error {
	if f.list {
		return render.Scripts(inv.out)
	}
	top := inv.topology()
	subjects, off, err := checkSubjects(inv, f)
	if err != nil {
		return usageError(err)
	}
	defer off()
	cfg, notes, err := inv.configureCheck(f, top)
	if err != nil {
		return err
	}
	inv.note(notes...)
	save, err := newSaver(inv, f.save, evidence.KindCheck)
	if err != nil {
		return err
	}
	defer setProcs(top)()
	lacks := map[string][]string{} // asked first: New may block once a manager has
	gaps := map[string][]string{}
	for _, s := range subjects {
		lacks[s.Name], gaps[s.Name] = lifecycle.Ask(s.New, coretest.Lacks), lifecycle.Ask(s.New, unchecked)
		if f.trace != "" && sessionsOnly(s) {
			gaps[s.Name] = append(gaps[s.Name], "any savepoints and SSI of the trace")
		}
	}
	if f.trace != "" {
		gaps[""] = []string{"the trace as a whole (each recording replays one part of about " + format.Compact(excerptOps) + " operations)"}
		if f.workload == "" {
			gaps[""] = append(gaps[""], "the workloads that provoke races (leave out -trace)")
		}
	}
	suite := checkConformance(ctx, inv, subjects)
	defer sched.Perturb(f.seed)() // in a sim build only it does something

	began := time.Now()
	show := render.NewProgress(inv.log)
	var reports []*stress.Report
	var unwritten error
	for i, s := range subjects {
		if err != nil || suite.blocked(s.Name) { // a failure in the suite is reported even so
			reports = append(reports, new(stress.Report))
			continue
		}
		cfg.Name, cfg.Manager = s.Name, eitherSize(s)
		cfg.Budget = f.duration / time.Duration(len(subjects)) // however long others took: on a busy machine it is more
		cfg.Progress = show.Part(i, len(subjects), cfg.Budget)
		if f.recordings != "" {
			cfg.Recorded = saveInto(f.recordings)
		}
		var rep *stress.Report
		rep, err = inv.stress(ctx, *cfg)
		reports = append(reports, rep)
		if rep.Violation != nil {
			show.Clear()
			unwritten = join(unwritten, writeViolation(inv, f.out, rep.Violation))
		}
		if err != nil && len(suite) == 0 {
			break
		}
	}
	show.Clear()
	broken := brokenBy(subjects, reports, suite)
	if broken == nil { // the table would push a failure off the screen
		unwritten = join(unwritten, render.Check(inv.out, cfg, measured(subjects), reports, lacks))
		fmt.Fprintln(inv.out)
	} else {
		fmt.Fprintf(inv.out, "%s %s repeats the check, although real threads may take another schedule\n", selfCommand(), format.Line(format.Command(inv.args)))
	}
	inv.labelModels(f.variant, f.mutant)
	unwritten = join(unwritten, save.save(inv, err != nil, func(e *evidence.File) {
		e.Check = suite.addTo(checkEvidence(f, cfg, subjects, reports, lacks, time.Since(began)))
	}))
	switch {
	case errors.Is(err, context.Canceled):
		err = &codedError{exitInterrupted, errors.New("interrupted: the results cover only the histories checked so far")}
	case err != nil:
		err = environmentError(err)
	default:
		err = idleOn(subjects, reports, suite)
	}
	inv.verdict = checkVerdict(subjects, reports, gaps, racesFound(), cmp.Or(broken, err))
	return join(broken, join(err, unwritten))
}

// brokenBy is the error of the variants that broke a promise.
func brokenBy(subjects []variants.Variant, reports []*stress.Report, suite conformance) error {
	var wrong []string
	for i, r := range reports {
		if r.Violation != nil || suite.failed(subjects[i].Name) {
			wrong = append(wrong, subjects[i].Name)
		}
	}
	if wrong == nil {
		return nil
	}
	return fmt.Errorf("%w by %s", harness.ErrBroken, strings.Join(wrong, ", "))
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
		return usageError(errors.New("every chosen workload was skipped for lack of a capability: choose others with -workload or -variant"))
	}
	if idle == nil {
		return nil
	}
	return environmentError(fmt.Errorf("vacuous check: hardly any operations overlapped on %s; use two idle CPUs, or -threads 8 and a longer -duration", strings.Join(idle, ", ")))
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
func checkSubjects(inv *invocation, f *checkFlags) (subjects []variants.Variant, off func(), err error) {
	if f.mutant == "" {
		subjects, err = inv.chosenVariants(f.variant)
		return inv.resolved(subjects), func() {}, err
	}
	if f.variant != "" {
		return nil, nil, errors.New("-variant and -mutant cannot be combined: leave one of them out")
	}
	open, off, err := openMutant(f.mutant)
	return []variants.Variant{{Name: f.mutant, New: open}}, off, err
}

// configureCheck turns flags into what to stress and how.
func (inv *invocation) configureCheck(f *checkFlags, top pin.Topology) (cfg *stress.Config, notes []string, err error) {
	if f.duration <= 0 {
		return nil, nil, usageError(fmt.Errorf("-duration %v checks nothing: give a positive one, such as -duration 30s", f.duration))
	}
	cfg = &stress.Config{Seed: f.seed}
	if cfg.Loads, err = checkLoads(f); err != nil {
		return nil, nil, usageError(err)
	}
	cpus, err := chosenCPUs(f.cpus, top)
	if err != nil {
		return nil, nil, usageError(err)
	}
	workers, err := checkWorkers(f.threads, len(cpus))
	if err != nil {
		return nil, nil, usageError(err)
	}
	pressures := map[string][]bool{"calm": {false}, "pressure": {true}, "both": {false, true}}[f.pressure]
	if pressures == nil {
		return nil, nil, usageError(fmt.Errorf("-gc %q: want calm, pressure or both", f.pressure))
	}
	pinned := []bool{true, false}
	switch f.pinned {
	case pinnedTrue:
		pinned = []bool{true}
	case pinnedFalse:
		pinned = []bool{false}
	}
	if pinned[0] {
		if err := inv.tryPins(cpus); err != nil {
			if f.pinned != pinnedAuto {
				return nil, nil, environmentError(fmt.Errorf("%w; use -pinned=false to run unpinned", err))
			}
			notes = append(notes, fmt.Sprintf("%v: all workloads are recorded without CPU pinning", err))
			pinned = []bool{false}
		}
	}
	var note string
	if cfg.Clocks, note, err = checkClocks(f.clock, top); err != nil {
		return nil, nil, err
	}
	if note != "" {
		notes = append(notes, note)
	}
	for _, n := range workers {
		for _, p := range pinned {
			if p && n > len(cpus) && len(pinned) > 1 {
				continue // they would take turns as unpinned ones do
			}
			for _, pressure := range pressures {
				m := stress.Mode{Workers: n, Pressure: pressure}
				if p {
					m.CPUs = cpus
				}
				cfg.Modes = append(cfg.Modes, m)
			}
		}
	}
	return cfg, notes, nil
}

// checkWorkers returns the numbers of the list; by default one that has a CPU
// each, two at least, and four times as many.
func checkWorkers(list string, cpus int) ([]int, error) {
	n := min(max(cpus, 2), 16)
	if list == "" {
		return []int{n, 4 * n}, nil
	}
	workers, err := chosenThreads(list, cpus)
	if err == nil && workers[0] < 2 {
		err = fmt.Errorf("-threads %s: operations cannot overlap with one worker; give 2 or more", list)
	}
	return workers, err
}

// checkClocks returns the clocks of that name. They are of all CPUs on which this
// process may run.
func checkClocks(name string, top pin.Topology) (clocks []*record.Clock, note string, err error) {
	if err := workload.CheckName("clock", name, []string{"tsc", "counter", "both"}); err != nil {
		return nil, "", usageError(err)
	}
	if name != "counter" {
		tsc, err := record.NewTSC(top.Order())
		switch {
		case err == nil:
			clocks = append(clocks, tsc)
		case name == "tsc":
			return nil, "", environmentError(fmt.Errorf("%w; use -clock counter instead", err))
		default:
			note = fmt.Sprintf("%v: all timestamps come from the atomic counter", err)
		}
	}
	if name != "tsc" {
		clocks = append(clocks, record.NewCounter())
	}
	return clocks, note, nil
}

// checkLoads returns the workloads that f asks for: scripts, and those that run
// has too.
func checkLoads(f *checkFlags) (loads []workload.Load, err error) {
	var scripts, others []string
	for _, s := range stress.Scripts() {
		scripts = append(scripts, s.Name())
		if f.workload == "" && f.trace == "" || slices.Contains(split(f.workload), s.Name()) {
			loads = append(loads, s)
		}
	}
	for _, name := range split(f.workload) {
		if slices.Contains(scripts, name) {
			continue
		}
		others = append(others, name)
		if slices.Contains(oltp.Families(), parameter.Base(name)) {
			return nil, fmt.Errorf("workload %q runs on the store: xbench run checks its sums, and check -isolation checks the store", name)
		}
		if name != builtinTrace {
			if _, err := findMixes(name, append(scripts, builtinTrace)); err != nil {
				return nil, err
			}
		}
	}
	if others != nil || f.workload == "" && f.trace == "" {
		more, err := chosenLoads(strings.Join(others, ","), "", paceMax)
		if err != nil {
			return nil, err
		}
		loads = append(loads, more...)
	}
	if f.trace == "" {
		return loads, nil
	}
	replayed, err := readExcerpts(f.trace)
	return append(loads, replayed), err
}
