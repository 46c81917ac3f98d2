// Package gatecmd implements xbench gate.
package gatecmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/gate"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/outfile"
)

const (
	quickGateBudget, quickGateSlice = 25 * time.Second, 20 * time.Millisecond

	// leastSlices are those of the seven blocks that a PASS takes.
	leastSlices = 7 * 4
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
  3    inconclusive: nothing fails, and not everything passes or can be measured
  4    git or Go is missing, or a checkout, a write or the requested CPU pinning failed
  130  interrupted; the same command resumes
`,
		FlagSet: fs, Main: mainFlags, Groups: flagGroups,
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			if err := cmp.Or(f.CheckOutputs(), outfile.SelfTest.Check(f.trials.File)); err != nil {
				return err
			}
			if err := f.complete(ctx, inv, fs); err != nil {
				return err
			}
			show := render.NewProgress(inv.Log)
			defer show.Clear()
			f.Out, f.Log, f.Stage, f.Progress = show.Above(inv.Out), show.Above(inv.Log), show.Say, show.Gate
			if f.selfTest {
				return f.testSelf(ctx, inv)
			}
			r, err := inv.Gate(ctx, f.Config)
			inv.GateReported = r != nil
			return err
		}),
	}
}

// complete checks the flags, and sets the fields of the config that are not flags themselves.
func (f *gateFlags) complete(ctx context.Context, inv *base.Invocation, fs *flag.FlagSet) (err error) {
	if f.Quick && !flagset.IsSet(fs, "budget") {
		f.Budget = quickGateBudget
	}
	if f.Quick && !flagset.IsSet(fs, "slice") {
		f.Slice = quickGateSlice
	}
	if !flagset.IsSet(fs, "cost-runs") && !flagset.IsSet(fs, "runs") && !flagset.IsSet(fs, "slowed") {
		f.trials.Costs = 1
	}
	if flagset.IsSet(fs, "seed") {
		f.Seed = &f.seed
	}
	f.Threshold, f.AllocTolerance, f.trials.Slowdown = f.threshold/100, f.allocTolerance/100, f.slow/100
	f.Packages, f.Workloads, f.Named = flagset.Split(f.pkg), flagset.Split(f.workload), f.variant != ""
	f.Remedy, f.Now = "run xbench check"+f.with.Suffix(), inv.Now
	top := inv.Topology()
	f.CPUs = len(top.Order())
	f.Pin = func(threads int) ([]int, []string, error) { return f.pin(inv, top, threads) }
	if len(f.with) > 0 {
		if f.Dir, err = f.findDesigns(ctx, inv); err != nil {
			return base.BuildError(ctx, err)
		}
		if f.Setup != "" {
			f.Verify = f.verifyDesigns
		}
	}
	if err := f.check(); err != nil {
		return exit.UsageError(err)
	}
	for _, s := range flagset.Split(f.cpu) {
		n, err := strconv.Atoi(s)
		if err != nil || n < 1 || n > f.CPUs {
			return exit.UsageError(fmt.Errorf("-cpu %s: %q is not a number from 1 to %d, the number of available CPUs", f.cpu, s, f.CPUs))
		}
		f.Threads = append(f.Threads, n)
	}
	if f.pkg == "" && len(f.with) == 0 {
		if f.Variants, err = inv.ChosenVariants(f.variant); err != nil {
			return exit.UsageError(err)
		}
	}
	return nil
}

func (f *gateFlags) testSelf(ctx context.Context, inv *base.Invocation) error {
	inv.GateReported = true // a self-test has no JUnit report or summary
	save, err := base.NewSaver(inv, f.save, evidence.KindSelfTest)
	if err != nil {
		return err
	}
	origin := evidence.File{Xbench: build.Version(), Command: append([]string{"xbench"}, inv.Args...), Env: inv.ThisMachine()}
	if f.trials.Reuse = save != nil; save != nil {
		origin = save.File
	}
	file, err := gate.SelfTest(ctx, f.Config, f.trials, origin)
	if file == nil {
		return err
	}
	return exit.Join(err, save.Save(inv, file.Partial, func(e *evidence.File) { *e = *file }))
}

// WithdrawReports calls [gate.Withdraw]. It reads the arguments itself, because parsing may have stopped at a bad flag.
func WithdrawReports(args []string, cause string) error {
	summary, given := flagValue(args, "summary")
	if !given {
		summary = os.Getenv("GITHUB_STEP_SUMMARY")
	}
	junit, _ := flagValue(args, "junit")
	return gate.Withdraw(junit, summary, cause)
}

// flagValue returns the last value of a flag.
func flagValue(args []string, name string) (value string, given bool) {
	for i, arg := range args {
		flag, inline, hasValue := strings.Cut(arg, "=")
		if flag != "-"+name && flag != "--"+name {
			continue
		}
		if value, given = inline, true; !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
			value = args[i+1]
		}
	}
	return value, given
}

// check returns what is wrong with the flags.
func (f *gateFlags) check() error {
	switch {
	case f.Base == "" && !f.selfTest:
		return errors.New("no base: add -base REF, such as -base main or -base HEAD~1")
	case f.Base != "" && f.selfTest:
		return errors.New("-self-test compares the working tree with itself: leave -base out")
	case f.Budget <= 0 || f.Slice <= 0:
		return errors.New("-budget and -slice must be positive, such as 5m and 30ms")
	case f.Slice > f.Budget/leastSlices:
		return fmt.Errorf("-slice %v: a verdict needs at least %d samples, which do not fit in a budget of %v", f.Slice, leastSlices, f.Budget)
	case f.Long < 0 || f.Long > time.Hour:
		return fmt.Errorf("-long %v: want a duration from 0 to 1h, such as 1s", f.Long)
	case f.selfTest && (f.Samples != "" || f.Profiles != "" || len(f.Accept) > 0):
		return errors.New("-samples, -profiles and -accept do not apply to -self-test: leave them out")
	case f.Timeout < 0:
		return fmt.Errorf("-timeout %v: want a positive duration, such as 1m", f.Timeout)
	case !(f.allocTolerance >= 0) || math.IsInf(f.allocTolerance, 0):
		return fmt.Errorf("-alloc-tolerance %v: want a percentage of 0 or more", f.allocTolerance)
	case f.Layouts < 1 || f.Layouts > 64:
		return fmt.Errorf("-layouts %d: want 1 to 64", f.Layouts)
	case f.Bench != "" && f.pkg == "":
		return errors.New("-bench chooses among the benchmarks of -pkg: name packages, as with -pkg ./... -bench X")
	case f.pkg != "" && (f.variant != "" || f.workload != ""):
		return errors.New("-variant and -workload select built-in workloads and cannot be combined with -pkg: leave them out, or leave out -pkg")
	case f.pinned == flagset.PinnedBoth:
		return errors.New("-pinned=both: want true or false")
	case f.selfTest && (f.trials.Same < 0 || f.trials.Slowed < 0 || f.trials.Costs < 0 || f.trials.Same+f.trials.Slowed+f.trials.Costs == 0):
		return errors.New("-runs, -slowed and -cost-runs: there is nothing to run; give a positive number of runs")
	case f.selfTest && !(f.slow > 0 && f.slow <= 1000):
		return fmt.Errorf("-slowdown %v: want a percentage above 0", f.slow)
	case !f.selfTest && f.trials.File != "":
		return errors.New("-o requires -self-test; otherwise use -json, -junit or -summary")
	case !f.selfTest && f.save != "":
		return errors.New("-save requires -self-test; otherwise use -json, -junit or -summary")
	}
	return nil
}
