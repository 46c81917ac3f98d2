package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/render"
	"xidlab/harness/evidence"
	"xidlab/harness/gate"
	"xidlab/harness/workload"
	"xidlab/internal/format"
	"xidlab/variants"
)

// What a gate may take, and how much of it goes into a slice and a link order.
const (
	gateBudget, quickGateBudget = 5 * time.Minute, 25 * time.Second
	gateSlice, quickGateSlice   = 30 * time.Millisecond, 20 * time.Millisecond
	gateLayouts, quickLayouts   = 4, 2

	// leastSlices are those of the seven blocks that a PASS takes.
	leastSlices = 7 * 4

	// gatePackage has the workloads of xbench as benchmarks; the harness, which
	// does the measuring, is the working tree's on both sides.
	gatePackage, gateSame = "./harness/gate/workloads", "harness"
)

// The workloads that are judged by default: with one thread, and, since threads
// in each other's way are noisy, a few with two.
var (
	gateLoads      = []string{"autocommit", "txn", "txn-snapshot/active=16", "txn-snapshot/active=256", "read-mostly", "long-readers", "scan"}
	quickGateLoads = []string{"txn", "txn-snapshot/active=16"}
	twoThreadLoads = []string{"txn"}
)

// gateFlags are the flags of xbench gate, as typed.
type gateFlags struct {
	base, pkg, bench, variant, workload, cpu string
	quick, allowNew, fresh, selfTest, json   bool
	budget, slice                            time.Duration
	threshold, alpha, slow                   float64
	blocks, layouts, same, slowed            int
	seed                                     uint64
	out, junit, summary, save                string
	annotate, disturbed                      bool
	pinned                                   pinnedFlag

	seeded bool // the seed is not drawn
}

func (f *gateFlags) define(fs *flag.FlagSet) {
	fs.StringVar(&f.base, "base", "", "compare with the commit where HEAD and `REF` part")
	fs.BoolVar(&f.quick, "quick", false, "a first look: fewer benchmarks, shorter slices, and "+quickGateBudget.String())
	fs.DurationVar(&f.budget, "budget", gateBudget, "about how long it may take; what is undecided by then is INCONCLUSIVE")
	fs.StringVar(&f.variant, "variant", "", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.workload, "workload", "", "only these workloads, `NAME,...` (see xbench list)")
	fs.StringVar(&f.pkg, "pkg", "", "judge the Go benchmarks of these packages, `PATTERN,...`, of any module")
	fs.StringVar(&f.bench, "bench", "", "of these packages the benchmarks that match `REGEXP`, as go test has it\n\t(default: all)")
	fs.StringVar(&f.cpu, "cpu", "", "GOMAXPROCS of the benchmarks, and how many CPUs they are pinned to,\n\t`N,...` (default: 1, and 2 for a few workloads)")
	fs.BoolVar(&f.allowNew, "allow-new", false, "benchmarks that the base does not have are no error")
	fs.Float64Var(&f.threshold, "threshold", 100*gate.DefaultThreshold, "the slowdown from which a benchmark may FAIL, in `PERCENT`; of twice\n\tthat, one in twenty passes")
	fs.Float64Var(&f.alpha, "alpha", gate.DefaultAlpha, "the chance of a false FAIL, of the whole run, is at most this")
	fs.IntVar(&f.blocks, "blocks", gate.DefaultBlocks, "a benchmark gets at most `N` blocks that count")
	fs.DurationVar(&f.slice, "slice", gateSlice, "about how long the work of one process takes")
	fs.IntVar(&f.layouts, "layouts", gateLayouts, "link each side in `N` orders, and as many for confirmations")
	fs.Uint64Var(&f.seed, "seed", 0, "of the coins and the link orders (default: drawn, and printed)")
	fs.Var(&f.pinned, "pinned", "pin processes to CPUs: true or false (default: true where the system\n\tpermits it)")
	fs.BoolVar(&f.disturbed, "disturbed", false, "blocks that other work disturbed count too: as fair, but it takes more of\n\tthem; for machines where nearly all are")
	fs.BoolVar(&f.fresh, "fresh", false, "begin anew, even if an interrupted run could be resumed")
	fs.BoolVar(&f.json, "json", false, "write the result as JSON to the standard output instead of a table")
	fs.StringVar(&f.junit, "junit", "", "write a JUnit report to `FILE`")
	fs.StringVar(&f.summary, "summary", os.Getenv("GITHUB_STEP_SUMMARY"), "append a Markdown summary to `FILE` (default: $GITHUB_STEP_SUMMARY)")
	fs.BoolVar(&f.annotate, "annotate", os.Getenv("GITHUB_ACTIONS") == "true", "write annotations for GitHub Actions (default: where it runs)")
	fs.BoolVar(&f.selfTest, "self-test", false, "run the gate on the working tree and itself, and on itself slowed,\n\tand print how often it is right")
	fs.IntVar(&f.same, "runs", 3, "of the self-test, `N` with nothing slowed")
	fs.IntVar(&f.slowed, "slowed", 3, "of the self-test, `N` with a third of the benchmarks slowed")
	fs.Float64Var(&f.slow, "slowdown", 12, "what is injected in a self-test, in `PERCENT`")
	fs.StringVar(&f.out, "o", "", "append each run of a self-test to `FILE`, and go on where it ends")
	saveFlag(fs, &f.save)
}

func gateCommand(inv *invocation) *ffcli.Command {
	f := &gateFlags{}
	fs := newFlagSet("gate", &inv.help)
	f.define(fs)
	return &ffcli.Command{
		Name: "gate", ShortUsage: "xbench gate -base REF [flags]", ShortHelp: "Decide whether the working tree is slower than a commit.",
		LongHelp: `Both are built and run in turns, in fresh processes that do the same work, until
each benchmark passes or fails, or the time is up. An interrupted run is resumed
by the same command. How it decides: docs/gate.md.

EXAMPLES
  xbench gate -base main                        the workloads of xbench: up to five minutes
  xbench gate -base HEAD~1 -quick               a first look, in 25 s
  xbench gate -base main -variant epoch         one variant
  xbench gate -base main -pkg ./... -bench .    the Go benchmarks of any module
  xbench gate -self-test                        can it be trusted here?
  xbench gate -self-test -quick -runs 150 -slowed 60 -o self-test.jsonl -save results

EXIT CODES
  0    pass: nothing is slower by twice the threshold
  1    regression: see the lines that FAIL
  2    a mistake in the command line, or a side that does not build, or a
       benchmark that only one side has
  3    inconclusive: nothing fails, and not everything passes
  4    this machine refuses: no git, no room, no writing, no pinning that was
       asked for
  130  interrupted; the same command goes on
`,
		FlagSet: fs,
		Exec: noArguments(func(ctx context.Context) error {
			o, notes, err := f.options(inv, fs)
			if err != nil {
				return err
			}
			inv.note(notes...)
			if f.selfTest {
				return f.testSelf(ctx, inv, *o)
			}
			return f.gate(ctx, inv, *o, notes)
		}),
	}
}

// options turns flags into what to compare.
func (f *gateFlags) options(inv *invocation, fs *flag.FlagSet) (o *gate.Options, notes []string, err error) {
	if f.quick {
		for name, set := range map[string]func(){
			"budget":  func() { f.budget = quickGateBudget },
			"slice":   func() { f.slice = quickGateSlice },
			"layouts": func() { f.layouts = quickLayouts },
		} {
			if !isSet(fs, name) {
				set()
			}
		}
	}
	f.seeded = isSet(fs, "seed")
	if f.selfTest && f.out != "" && !f.seeded { // it goes on where the file ends
		if f.seed, f.seeded, err = gate.SelfTestSeed(f.out); err != nil {
			return nil, nil, gateError(err)
		}
	}
	if !f.seeded {
		f.seed = rand.Uint64() >> 1
	}
	dir, err := os.Getwd()
	if err != nil {
		return nil, nil, environmentError(err)
	}
	if f.pkg == "" {
		if dir, err = ownModule(dir); err != nil {
			return nil, nil, usageError(err)
		}
	}
	o = &gate.Options{
		Dir: dir, Base: f.base, AllowNew: f.allowNew, Slice: f.slice, Layouts: f.layouts, Seed: f.seed, Disturbed: f.disturbed,
		Rule: gate.Rule{Threshold: f.threshold / 100, Alpha: f.alpha, Blocks: f.blocks, Benchmarks: 1},
	}
	if err := f.check(o); err != nil {
		return nil, nil, usageError(err)
	}
	order := inv.topology().Order()
	if o.Targets, err = f.targets(inv, len(order)); err != nil {
		return nil, nil, usageError(err)
	}
	if f.pkg == "" && f.base != "" {
		o.Same = []string{gateSame}
	}
	if f.pkg == "" && len(order) == 1 && f.cpu == "" {
		notes = append(notes, "there is one CPU: benchmarks with two threads are left out, and every process shares it with xbench and all else")
	}
	if f.pinned != pinnedFalse {
		if err := inv.tryPins(order); err == nil {
			o.CPUs = order
		} else if f.pinned == pinnedTrue {
			return nil, nil, environmentError(fmt.Errorf("%w; without -pinned it is done unpinned", err))
		} else {
			notes = append(notes, fmt.Sprintf("%v: processes are not pinned, which takes more blocks to decide", err))
		}
	}
	return o, notes, nil
}

// ownModule returns the root of the module of xbench, of which dir is a folder.
func ownModule(dir string) (string, error) {
	for at := dir; ; at = filepath.Dir(at) {
		if mod, err := os.ReadFile(filepath.Join(at, "go.mod")); err == nil && bytes.HasPrefix(mod, []byte("module xidlab\n")) {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s is in another module than the workloads of xbench: add -pkg ./... to judge its Go benchmarks", dir)
		}
	}
}

// check returns what is wrong with the flags.
func (f *gateFlags) check(o *gate.Options) error {
	switch {
	case f.base == "" && !f.selfTest:
		return errors.New("no base: add -base REF, such as -base main or -base HEAD~1")
	case f.base != "" && f.selfTest:
		return errors.New("-self-test compares the working tree with itself: leave -base out")
	case f.budget <= 0 || f.slice <= 0:
		return errors.New("-budget and -slice must be positive, such as 5m and 30ms")
	case f.slice > f.budget/leastSlices:
		return fmt.Errorf("-slice %v: no verdict takes fewer than %d slices, for which a budget of %v is too small", f.slice, leastSlices, f.budget)
	case f.layouts < 1 || f.layouts > 64:
		return fmt.Errorf("-layouts %d: want 1 to 64", f.layouts)
	case f.bench != "" && f.pkg == "":
		return errors.New("-bench chooses among the benchmarks of -pkg: name packages, as with -pkg ./... -bench X")
	case f.pkg != "" && (f.variant != "" || f.workload != ""):
		return errors.New("-variant and -workload choose among the workloads of xbench: leave them out, or -pkg")
	case f.pinned == pinnedBoth:
		return errors.New("-pinned=both: want true or false")
	case f.selfTest && (f.same < 0 || f.slowed < 0 || f.same+f.slowed == 0):
		return errors.New("-runs and -slowed: there is nothing to run")
	case f.selfTest && !(f.slow > 0 && f.slow <= 1000):
		return fmt.Errorf("-slowdown %v: want a percentage above 0", f.slow)
	case !f.selfTest && f.out != "":
		return errors.New("-o is for -self-test; a gate has -json, -junit and -summary")
	case !f.selfTest && f.save != "":
		return errors.New("-save is for -self-test; a gate has -json, -junit and -summary")
	}
	return o.Rule.Check()
}

// targets returns the benchmarks of the flags, on a machine with so many CPUs.
func (f *gateFlags) targets(inv *invocation, cpus int) (targets []gate.Target, err error) {
	var counts []int
	for _, s := range split(cmp.Or(f.cpu, "1")) {
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 || n > cpus {
			return nil, fmt.Errorf("-cpu %s: %q is not a number of CPUs from 1 to %d, as many as there are", f.cpu, s, cpus)
		}
		counts = append(counts, n)
	}
	if f.pkg != "" {
		bench := cmp.Or(f.bench, ".")
		if _, err := regexp.Compile(bench); err != nil {
			return nil, fmt.Errorf("-bench: %w", err)
		}
		for _, n := range counts {
			targets = append(targets, gate.Target{Packages: split(f.pkg), Bench: bench, CPUs: n})
		}
		return targets, nil
	}
	loads, err := f.loads()
	if err != nil {
		return nil, err
	}
	chosen, err := inv.chosenVariants(f.variant)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, v := range chosen {
		if !builtIn(v) {
			return nil, fmt.Errorf("variant %q is not in xidlab's built-in benchmarks: gate its own Go benchmarks with -pkg, or choose others with -variant", v.Name)
		}
		names = append(names, v.Name)
	}
	add := func(loads []string, n int) {
		for _, l := range loads {
			parts := strings.Split(l, "/")
			for i, p := range parts {
				parts[i] = "^" + regexp.QuoteMeta(p) + "$"
			}
			bench := "^BenchmarkWorkload$/" + strings.Join(parts, "/")
			if len(names) < len(variants.All) {
				bench += "/^variant=(" + strings.Join(names, "|") + ")$"
			}
			targets = append(targets, gate.Target{Packages: []string{gatePackage}, Bench: bench, CPUs: n})
		}
	}
	for _, n := range counts {
		add(loads, n)
	}
	if f.cpu == "" && f.workload == "" && !f.quick && cpus > 1 {
		add(twoThreadLoads, 2)
	}
	return targets, nil
}

// loads returns the names of the chosen workloads.
func (f *gateFlags) loads() (names []string, err error) {
	if f.workload == "" {
		if f.quick {
			return quickGateLoads, nil
		}
		return gateLoads, nil
	}
	all := []string{builtinTrace}
	for _, l := range append(workload.All(), workload.Operations()...) {
		all = append(all, l.Name())
	}
	for _, name := range split(f.workload) {
		n := len(names)
		for _, l := range all {
			if family, _, _ := strings.Cut(l, "/"); l == name || family == name {
				names = append(names, l)
			}
		}
		if len(names) == n {
			return nil, workload.CheckName("workload", name, all)
		}
	}
	return names, nil
}

// gateError chooses the exit code of what went wrong.
func gateError(err error) error {
	var refused *gate.EnvironmentError
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return err
	case errors.As(err, &refused):
		return environmentError(err)
	}
	return usageError(err)
}

// gate compares.
func (f *gateFlags) gate(ctx context.Context, inv *invocation, o gate.Options, notes []string) (err error) {
	began := time.Now()
	show := render.NewProgress(inv.log)
	var old *gate.State
	// What is known so far is saved, and of use if old is.
	failed := func(err error) error {
		show.Clear()
		switch {
		case ctx.Err() == nil:
			return gateError(err)
		case old == nil:
			return &codedError{exitInterrupted, errors.New("interrupted before anything was measured")}
		}
		return &codedError{exitInterrupted, errors.New("interrupted: the same command goes on")}
	}
	if old, o, err = f.resumable(ctx, o); err != nil {
		return failed(err)
	}
	show.Say("building both sides")
	e, err := gate.Open(ctx, o)
	if err != nil {
		return failed(err)
	}
	keep := false
	defer func() { err = join(err, gateError(e.Close(keep))) }()
	key, err := e.Key()
	if err != nil {
		return gateError(err)
	}
	note := func(format string, args ...any) {
		notes = append(notes, fmt.Sprintf(format, args...))
		show.Clear()
		fmt.Fprintln(inv.log, "note:", notes[len(notes)-1])
	}
	if e.Dirty > 0 {
		note("%s in the working tree that no commit has: judged as the rest", format.Plural(e.Dirty, "change"))
	}
	if e.Unchanged {
		note("the working tree is the base, %s: both sides are the same; -base HEAD~1 asks about the last commit", e.Commit[:12])
	}
	for _, b := range e.New {
		note("%v is new: there is nothing to compare it with", b)
	}
	for _, s := range e.Skipped {
		note("%v skips itself on both sides: it is not compared", s.Benchmark)
	}
	state := old
	switch {
	case old != nil && old.Key == key:
		show.Clear()
		fmt.Fprintf(inv.log, "resuming an interrupted run after %v of measuring\n", old.Spent.Round(time.Second/10))
	default:
		if old != nil {
			note("what an interrupted run left is of other sources or settings: it is not used")
		}
		old = nil
		show.Say("calibrating")
		if state, err = e.Start(ctx); err != nil {
			return failed(err)
		}
		state.Key = key
	}
	cfg := e.Config()
	// Building may take long where nothing is cached. Half of the budget is
	// for measuring in any case.
	cfg.Budget = max(f.budget-time.Since(began), f.budget/2)
	if old != nil {
		cfg.Budget = max(f.budget-time.Since(began), old.Spent+time.Second)
	}
	cfg.Save = func(s *gate.State) error { return s.Save(e.StatePath()) }
	cfg.Progress = show.Gate
	err = inv.gate(ctx, cfg, state)
	show.Clear()
	if err != nil {
		keep, old = true, state
		return failed(err)
	}
	r := e.Result(state)
	r.Took, r.Notes, r.Resumed = time.Since(began), notes, old != nil
	if err := f.report(inv, r); err != nil {
		keep = true
		return environmentError(fmt.Errorf("%w; the same command, with an output that can be written, goes on with what was measured", err))
	}
	return verdictError(r.Verdict, r.Headline())
}

// verdictError is the exit code of a verdict.
func verdictError(v gate.Verdict, line string) error {
	switch v {
	case gate.Pass:
		return nil
	case gate.Fail:
		return &codedError{exitFailed, errors.New(line)}
	}
	return &codedError{exitInconclusive, errors.New(line)}
}

// resumable returns what an interrupted run has left, and o with its seed.
func (f *gateFlags) resumable(ctx context.Context, o gate.Options) (*gate.State, gate.Options, error) {
	if f.fresh {
		return nil, o, nil
	}
	file, err := gate.FindState(ctx, o.Dir)
	if err != nil {
		return nil, o, err
	}
	s, err := gate.LoadState(file)
	if err != nil || s == nil {
		return nil, o, err
	}
	if f.seeded && f.seed != s.Seed {
		return s, o, nil // it will be found out to be of another setting
	}
	o.Seed = s.Seed
	return s, o, nil
}

// report writes the result in every form that is asked for.
func (f *gateFlags) report(inv *invocation, r *gate.Result) error {
	if f.junit != "" {
		if err := writeFile(f.junit, r.WriteJUnit); err != nil {
			return err
		}
	}
	if f.summary != "" {
		file, err := os.OpenFile(f.summary, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
		if err != nil {
			return err
		}
		if err := errors.Join(r.WriteMarkdown(file), file.Close()); err != nil {
			return err
		}
	}
	write, rest := r.WriteTable, inv.out
	if f.json {
		write, rest = r.WriteJSON, inv.log // JSON and nothing else; GitHub reads both
	}
	if err := write(inv.out); err != nil || !f.annotate {
		return err
	}
	return r.WriteAnnotations(rest)
}

// testSelf runs the self-test.
func (f *gateFlags) testSelf(ctx context.Context, inv *invocation, o gate.Options) (err error) {
	save, err := newSaver(inv, f.save, evidence.KindSelfTest)
	if err != nil {
		return err
	}
	if done, err := f.summarise(inv, save); done || err != nil {
		return err
	}
	show := render.NewProgress(inv.log)
	show.Say("building")
	e, err := gate.Open(ctx, o)
	if err != nil {
		show.Clear()
		return gateError(err)
	}
	defer func() { err = join(err, gateError(e.Close(false))) }()
	t := gate.SelfTest{
		Same: f.same, Slowed: f.slowed, Slowdown: f.slow / 100, Budget: f.budget, File: f.out,
		Header: gate.Header{
			Xbench: version(), Command: append([]string{"xbench"}, inv.args...), Began: time.Now(),
			Machine: inv.thisMachine().Fingerprint(),
		},
		Progress: func(done, total int, r *gate.Record) {
			show.Clear()
			fmt.Fprintf(inv.log, "%*d of %d  %s\n", len(strconv.Itoa(total)), done, total, r)
		},
	}
	records, err := t.Run(ctx, e)
	show.Clear()
	rates := gate.Count(records)
	if len(records) > 0 {
		if err := rates.Write(inv.out, t.Slowdown); err != nil {
			return environmentError(err)
		}
		if unsaved := f.saveSelfTest(inv, save, &t.Header, records); unsaved != nil {
			defer func() { err = join(err, unsaved) }()
		}
	}
	if err != nil {
		if ctx.Err() != nil {
			hint := ""
			if f.out != "" {
				hint = ": the same command goes on"
			}
			return &codedError{exitInterrupted, fmt.Errorf("interrupted after %d runs%s", len(records), hint)}
		}
		return gateError(err)
	}
	return selfTestError(rates)
}

// selfTestError is the exit code of a self-test.
func selfTestError(rates gate.Rates) error {
	switch v := rates.Verdict(); v {
	case gate.Fail:
		return verdictError(v, "the gate is wrong more often than it promises")
	case gate.Inconclusive:
		return verdictError(v, "most runs are inconclusive: this machine is too noisy, or the budget too small")
	}
	return nil
}
