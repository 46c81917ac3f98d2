package command

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/peterbourgon/ff/v3/ffcli"

	"xidlab/cli/internal/build"
	"xidlab/harness/gate"
	"xidlab/harness/workload"
)

// What a gate may take, and how much of it goes into a slice and a link order.
const (
	gateBudget, quickGateBudget = 5 * time.Minute, 25 * time.Second
	gateSlice, quickGateSlice   = 30 * time.Millisecond, 20 * time.Millisecond
	gateLayouts, quickLayouts   = 4, 2

	leastTimeout = 5 * time.Second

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

	skip, tags, setup string
	allowRemoved      bool
	allocTolerance    float64
	timeout           time.Duration

	with    withFlag
	designs []build.Design // those of with that are chosen

	seeded bool // the seed is not drawn
}

func (f *gateFlags) define(fs *flag.FlagSet) {
	f.with.define(fs)
	fs.StringVar(&f.base, "base", "", "compare with the merge base of HEAD and `REF`")
	fs.BoolVar(&f.quick, "quick", false, "fewer benchmarks, shorter samples, and a budget of "+quickGateBudget.String())
	fs.DurationVar(&f.budget, "budget", gateBudget, "approximate time limit, including calibration; undecided\n\tbenchmarks are INCONCLUSIVE")
	fs.StringVar(&f.variant, "variant", "", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.workload, "workload", "", "only these workloads, `NAME,...` (see xbench list)")
	fs.StringVar(&f.pkg, "pkg", "", "compare the Go benchmarks of these packages, `PATTERN,...`")
	fs.StringVar(&f.bench, "bench", "", "with -pkg: only benchmarks that match `REGEXP`, as in go test\n\t(default: all)")
	fs.StringVar(&f.cpu, "cpu", "", "GOMAXPROCS of the benchmarks, and how many CPUs they are pinned to,\n\t`N,...` (default: 1, and 2 for a few workloads and for benchmarks that use\n\tRunParallel or a WaitGroup)")
	fs.BoolVar(&f.allowNew, "allow-new", false, "allow benchmarks that only the working tree has")
	fs.BoolVar(&f.allowRemoved, "allow-removed", false, "allow benchmarks that only the base has")
	fs.StringVar(&f.skip, "skip", "", "leave out the benchmarks that match `REGEXP`, as go test -skip does")
	fs.StringVar(&f.tags, "tags", "", "build both sides with these tags, `TAG,...`")
	fs.StringVar(&f.setup, "setup", "", "run this shell `COMMAND` on each side before building, such as\n\t'go generate ./...'")
	fs.DurationVar(&f.timeout, "timeout", 0, "a benchmark that runs this long counts as hung (default: a tenth of\n\t-budget, at least "+leastTimeout.String()+")")
	fs.Float64Var(&f.allocTolerance, "alloc-tolerance", 1, "B/op and allocs/op may grow by this `PERCENT`")
	fs.Float64Var(&f.threshold, "threshold", 100*gate.DefaultThreshold, "smallest slowdown that can FAIL, in `PERCENT`; twice this\n\tslowdown passes at most one time in twenty")
	fs.Float64Var(&f.alpha, "alpha", gate.DefaultAlpha, "maximum probability of a false FAIL per run")
	fs.IntVar(&f.blocks, "blocks", gate.DefaultBlocks, "measure at most `N` blocks of 4 samples per benchmark, not counting dropped blocks")
	fs.DurationVar(&f.slice, "slice", gateSlice, "approximate duration of one sample")
	fs.IntVar(&f.layouts, "layouts", gateLayouts, "link each side in `N` random function orders, and in N more to confirm a FAIL")
	fs.Uint64Var(&f.seed, "seed", 0, "seed for run order and link layout (default: random, printed)")
	fs.Var(&f.pinned, "pinned", "pin processes to CPUs: true or false (default: true where the system\n\tpermits it)")
	fs.BoolVar(&f.disturbed, "disturbed", false, "include samples affected by external load, for busy machines;\n\ta verdict then needs more samples")
	fs.BoolVar(&f.fresh, "fresh", false, "do not resume an interrupted run")
	fs.BoolVar(&f.json, "json", false, "write the result as JSON to the standard output instead of a table")
	fs.StringVar(&f.junit, "junit", "", "write a JUnit report to `FILE`")
	fs.StringVar(&f.summary, "summary", os.Getenv("GITHUB_STEP_SUMMARY"), "append a Markdown summary to `FILE` (default: $GITHUB_STEP_SUMMARY)")
	fs.BoolVar(&f.annotate, "annotate", os.Getenv("GITHUB_ACTIONS") == "true", "write GitHub annotations (default: true on GitHub Actions)")
	fs.BoolVar(&f.selfTest, "self-test", false, "measure the gate's error rates on unchanged and slowed copies\n\tof the working tree")
	fs.IntVar(&f.same, "runs", 3, "with -self-test: `N` unchanged runs")
	fs.IntVar(&f.slowed, "slowed", 3, "with -self-test: `N` runs with a third of the benchmarks slowed")
	fs.Float64Var(&f.slow, "slowdown", 12, "with -self-test: the injected slowdown, in `PERCENT`")
	fs.StringVar(&f.out, "o", "", "with -self-test: append each run to `FILE`, and resume from it")
	saveFlag(fs, &f.save)
}

func gateCommand(inv *invocation) *ffcli.Command {
	f := &gateFlags{}
	fs := newFlagSet("gate", &inv.help)
	f.define(fs)
	return &ffcli.Command{
		Name: "gate", ShortUsage: "xbench gate -base REF [flags]", ShortHelp: "Decide whether the working tree is slower than a commit.",
		LongHelp: `Builds both sides and runs them alternately, in fresh processes, until each
benchmark passes or fails or the budget is spent. The manual's page on the gate has the method.

EXAMPLES
  xbench gate -base main                        the workloads of xbench: up to five minutes
  xbench gate -base HEAD~1 -quick               a first look, in 25 s
  xbench gate -base main -variant epoch         one variant
  xbench gate -base main -with ./mine           your own manager, on the same workloads
  xbench gate -base main -pkg ./... -bench .    the Go benchmarks of any module
  xbench gate -self-test                        error rates on this machine
  xbench gate -self-test -quick -runs 150 -slowed 60 -o self-test.jsonl -save results

EXIT CODES
  0    pass: nothing is slower by twice the threshold
  1    regression: see the lines that FAIL
  2    invalid arguments, or nothing fails and a line says ERROR:
       a benchmark does not build, crashes, hangs, or is on one side only
  3    inconclusive: nothing fails, and not everything passes
  4    git or Go is missing, or a checkout, a write or the requested CPU pinning failed
  130  interrupted; the same command resumes
`,
		FlagSet: fs,
		Exec: noArguments(func(ctx context.Context) error {
			o, notes, err := f.options(ctx, inv, fs)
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
func (f *gateFlags) options(ctx context.Context, inv *invocation, fs *flag.FlagSet) (o *gate.Options, notes []string, err error) {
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
	if len(f.with) > 0 {
		if dir, err = f.findDesigns(ctx, inv); err != nil {
			return nil, nil, buildError(ctx, err)
		}
	} else if f.pkg == "" {
		if dir, err = ownModule(dir); err != nil {
			return nil, nil, usageError(err)
		}
	}
	o = &gate.Options{
		Dir: dir, Base: f.base, AllowNew: f.allowNew, Slice: f.slice, Layouts: f.layouts, Seed: f.seed, Disturbed: f.disturbed,
		Rule: gate.Rule{Threshold: f.threshold / 100, Alpha: f.alpha, Blocks: f.blocks, Benchmarks: 1},

		AllowRemoved: f.allowRemoved, Skip: f.skip, Tags: f.tags, Setup: f.setup, AllocTolerance: f.allocTolerance / 100,
		Timeout: cmp.Or(f.timeout, max(f.budget/10, leastTimeout)), Now: inv.now,
	}
	if err := f.check(o); err != nil {
		return nil, nil, usageError(err)
	}
	order := inv.topology().Order()
	if o.Targets, err = f.targets(inv, len(order)); err != nil {
		return nil, nil, usageError(err)
	}
	o.Tests = map[string][]byte{}
	for _, d := range f.designs {
		o.Tests[d.Dir] = d.Benchmarks()
	}
	if _, outside := ownModule(dir); outside == nil && f.pkg == "" && f.base != "" {
		o.Same = []string{gateSame}
		if f.variant == "" {
			o.MayBeNew = ofUnreleased
		}
	}
	if f.pkg != "" && f.base != "" {
		o.ContentionCPUs = 1
		if f.cpu == "" {
			o.ContentionCPUs = min(2, len(order))
		}
	}
	if f.skip != "" {
		if _, err := regexp.Compile(f.skip); err != nil {
			return nil, nil, usageError(fmt.Errorf("-skip: %w", err))
		}
		notes = append(notes, fmt.Sprintf("benchmarks that match -skip %s are left out", f.skip))
	}
	if f.pkg == "" && len(order) == 1 && f.cpu == "" {
		notes = append(notes, "only one CPU is available: benchmarks with two threads are left out, and the others share the CPU with xbench and all other processes")
	}
	if f.pinned != pinnedFalse {
		if err := inv.tryPins(order); err == nil {
			o.CPUs = order
		} else if f.pinned == pinnedTrue {
			return nil, nil, environmentError(fmt.Errorf("%w; leave out -pinned to run unpinned", err))
		} else {
			notes = append(notes, fmt.Sprintf("%v: processes are not pinned to CPUs, so a verdict needs more samples", err))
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
			return "", fmt.Errorf("%s is not in the module of xbench's workloads: add -pkg ./... to compare its Go benchmarks, or -with PACKAGE for a manager", dir)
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
		return fmt.Errorf("-slice %v: a verdict needs at least %d samples, which do not fit in a budget of %v", f.slice, leastSlices, f.budget)
	case f.timeout < 0:
		return fmt.Errorf("-timeout %v: want a positive duration, such as 1m", f.timeout)
	case !(f.allocTolerance >= 0) || math.IsInf(f.allocTolerance, 0):
		return fmt.Errorf("-alloc-tolerance %v: want a percentage of 0 or more", f.allocTolerance)
	case f.layouts < 1 || f.layouts > 64:
		return fmt.Errorf("-layouts %d: want 1 to 64", f.layouts)
	case f.bench != "" && f.pkg == "":
		return errors.New("-bench chooses among the benchmarks of -pkg: name packages, as with -pkg ./... -bench X")
	case f.pkg != "" && (f.variant != "" || f.workload != ""):
		return errors.New("-variant and -workload select built-in workloads and cannot be combined with -pkg: leave them out, or leave out -pkg")
	case f.pinned == pinnedBoth:
		return errors.New("-pinned=both: want true or false")
	case f.selfTest && (f.same < 0 || f.slowed < 0 || f.same+f.slowed == 0):
		return errors.New("-runs and -slowed: there is nothing to run; give a positive number of runs")
	case f.selfTest && !(f.slow > 0 && f.slow <= 1000):
		return fmt.Errorf("-slowdown %v: want a percentage above 0", f.slow)
	case !f.selfTest && f.out != "":
		return errors.New("-o requires -self-test; otherwise use -json, -junit or -summary")
	case !f.selfTest && f.save != "":
		return errors.New("-save requires -self-test; otherwise use -json, -junit or -summary")
	}
	return o.Rule.Check()
}

// targets returns the benchmarks of the flags, on a machine with so many CPUs.
func (f *gateFlags) targets(inv *invocation, cpus int) (targets []gate.Target, err error) {
	var counts []int
	for _, s := range split(cmp.Or(f.cpu, "1")) {
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 || n > cpus {
			return nil, fmt.Errorf("-cpu %s: %q is not a number from 1 to %d, the number of available CPUs", f.cpu, s, cpus)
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
	names, packages, err := f.gated(inv)
	if err != nil {
		return nil, err
	}
	add := func(loads []string, n int) {
		for _, l := range loads {
			parts := strings.Split(l, "/")
			for i, p := range parts {
				parts[i] = "^" + regexp.QuoteMeta(p) + "$"
			}
			bench := "^BenchmarkWorkload$/" + strings.Join(parts, "/")
			if len(f.with) == 0 {
				bench += "/^variant=(" + strings.Join(names, "|") + ")$"
			}
			targets = append(targets, gate.Target{Packages: packages, Bench: bench, CPUs: n})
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
