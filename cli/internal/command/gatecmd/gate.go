// Package gatecmd implements xbench gate.
package gatecmd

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
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/gate"
	"xidlab/internal/exit"
)

// What a gate may take, and how much of it goes into a slice and a link order.
const (
	gateBudget, quickGateBudget = 5 * time.Minute, 25 * time.Second
	gateSlice, quickGateSlice   = 30 * time.Millisecond, 20 * time.Millisecond
	gateLayouts                 = 4 // with fewer, over a twentieth of the slowdowns can pass

	leastTimeout = 5 * time.Second

	// leastSlices are those of the seven blocks that a PASS takes.
	leastSlices = 7 * 4

	gatePackage = "./harness/gate/workloads" // the workloads of xbench as benchmarks
)

func Command(inv *base.Invocation) *flagset.Command {
	f := &gateFlags{}
	fs := flagset.New("gate")
	f.define(fs)
	return &flagset.Command{
		Name: "gate", ShortUsage: "xbench gate -base REF [flags]", ShortHelp: "Decide whether the working tree is slower than a commit.",
		LongHelp: `Builds both sides and runs them alternately, in fresh processes, until each
benchmark passes or fails or the budget is spent. docs/gate.md has the method.

EXAMPLES
  xbench gate -base main -pkg ./...             the Go benchmarks of any module
  xbench gate -base main                        the workloads of xbench: up to five minutes
  xbench gate -base HEAD~1 -quick               a first look, in 25 s
  xbench gate -base main -variant epoch         one variant
  xbench gate -base main -with ./mine           your own manager, on the same workloads
  xbench gate -self-test                        error rates on this machine

EXIT CODES
  0    pass: no compared benchmark is slower by twice the threshold
  1    regression: see the lines that FAIL
  2    invalid arguments, or nothing fails and a line says ERROR:
       a benchmark does not build, crashes, hangs, or is on one side only; or all skip themselves
  3    inconclusive: nothing fails, and not everything passes
  4    git or Go is missing, or a checkout, a write or the requested CPU pinning failed
  130  interrupted; the same command resumes
`,
		FlagSet: fs, Main: mainFlags, Groups: flagGroups,
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			o, notes, err := f.options(ctx, inv, fs)
			if err != nil {
				return err
			}
			inv.Note(notes...)
			if f.selfTest {
				return f.testSelf(ctx, inv, *o)
			}
			return f.gate(ctx, inv, *o, notes)
		}),
	}
}

// options turns flags into what to compare.
func (f *gateFlags) options(ctx context.Context, inv *base.Invocation, fs *flag.FlagSet) (o *gate.Options, notes []string, err error) {
	if f.quick {
		for name, set := range map[string]func(){
			"budget": func() { f.budget = quickGateBudget },
			"slice":  func() { f.slice = quickGateSlice },
		} {
			if !flagset.IsSet(fs, name) {
				set()
			}
		}
	}
	if !flagset.IsSet(fs, "cost-runs") && !flagset.IsSet(fs, "runs") && !flagset.IsSet(fs, "slowed") {
		f.costs = 1
	}
	f.seeded = flagset.IsSet(fs, "seed")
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
		return nil, nil, exit.EnvironmentError(err)
	}
	if len(f.with) > 0 {
		if dir, err = f.findDesigns(ctx, inv); err != nil {
			return nil, nil, base.BuildError(ctx, err)
		}
	} else if f.pkg == "" {
		if dir, err = ownModule(dir); err != nil {
			return nil, nil, exit.UsageError(err)
		}
	}
	o = &gate.Options{
		Dir: dir, Base: f.base, AllowNew: f.allowNew, Slice: f.slice, Layouts: f.layouts, Seed: f.seed, Disturbed: f.disturbed,
		Rule: gate.Rule{Threshold: f.threshold / 100, Alpha: f.alpha, Blocks: f.blocks, Benchmarks: 1},

		AllowRemoved: f.allowRemoved, Skip: f.skip, Tags: f.tags, Setup: f.setup, AllocTolerance: f.allocTolerance / 100,
		Timeout: cmp.Or(f.timeout, max(f.budget/10, leastTimeout)), Now: inv.Now,

		Long: f.long, Identity: !f.measureIdentical, Better: f.better, Accept: f.accept, TestArgs: f.testArgs,
		Reach: true,
	}
	if err := f.check(o); err != nil {
		return nil, nil, exit.UsageError(err)
	}
	top := inv.Topology()
	order := top.Order()
	o.Tests = map[string][]byte{}
	choose := func(o *gate.Options) (err error) {
		for _, d := range f.designs {
			o.Tests[d.Dir] = d.Benchmarks()
		}
		o.Targets, err = f.targets(inv, len(order))
		return err
	}
	if err := choose(o); err != nil {
		return nil, nil, exit.UsageError(err)
	}
	if len(f.with) > 0 && f.setup != "" { // only complete sources show which interface a design has
		o.AfterSetup = func(o *gate.Options) error { return cmp.Or(f.verifyDesigns(ctx), choose(o)) }
	}
	if root, outside := ownModule(dir); outside == nil && f.pkg == "" && f.base != "" {
		if o.Same, err = sameFolders(root); err != nil {
			return nil, nil, exit.UsageError(fmt.Errorf("the working tree does not build: %w", err))
		}
	}
	if f.pkg == "" && f.workload == "" && !f.brief() {
		o.Optional = f.optional
	}
	if f.pkg == "" {
		o.Remedy = "run xbench check" + f.with.Suffix()
	}
	if len(f.with) == 0 && f.pkg == "" {
		o.Uncalled, o.ReadsNoFiles = otherDesigns, true
	}
	if f.pkg != "" && f.base != "" {
		o.ContentionCPUs = 1
		if f.cpu == "" {
			o.ContentionCPUs = min(2, len(order))
		}
	}
	o.LacksCPU = len(order) == 1 && f.cpu == "" && (f.pkg != "" || f.workload == "" && !f.brief())
	if f.skip != "" {
		if _, err := regexp.Compile(f.skip); err != nil {
			return nil, nil, exit.UsageError(fmt.Errorf("-skip: %w", err))
		}
		notes = append(notes, fmt.Sprintf("benchmarks that match -skip %s are left out", f.skip))
	}
	if f.pkg == "" && len(order) == 1 && f.cpu == "" {
		notes = append(notes, "only one CPU is available: benchmarks with two threads are left out, and the others share the CPU with xbench and all other processes")
	}
	if f.pinned != flagset.PinnedFalse {
		if err := inv.TryPins(order); err == nil {
			o.CPUs = fastestLast(top)
		} else if f.pinned == flagset.PinnedTrue {
			return nil, nil, exit.EnvironmentError(fmt.Errorf("%w; leave out -pinned to run unpinned", err))
		} else {
			notes = append(notes, fmt.Sprintf("%v: processes are not pinned to CPUs, so a verdict needs more samples", err))
		}
	}
	return o, append(notes, machineNotes(o, top, inv.Limits())...), nil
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
	case f.long < 0 || f.long > time.Hour:
		return fmt.Errorf("-long %v: want a duration from 0 to 1h, such as 1s", f.long)
	case f.selfTest && (f.samples != "" || f.profiles != "" || len(f.accept) > 0):
		return errors.New("-samples, -profiles and -accept do not apply to -self-test: leave them out")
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
	case f.pinned == flagset.PinnedBoth:
		return errors.New("-pinned=both: want true or false")
	case f.selfTest && (f.same < 0 || f.slowed < 0 || f.costs < 0 || f.same+f.slowed+f.costs == 0):
		return errors.New("-runs, -slowed and -cost-runs: there is nothing to run; give a positive number of runs")
	case f.selfTest && !(f.slow > 0 && f.slow <= 1000):
		return fmt.Errorf("-slowdown %v: want a percentage above 0", f.slow)
	case !f.selfTest && f.out != "":
		return errors.New("-o requires -self-test; otherwise use -json, -junit or -summary")
	case !f.selfTest && f.save != "":
		return errors.New("-save requires -self-test; otherwise use -json, -junit or -summary")
	}
	return o.Rule.Check()
}
