// Package explorecmd implements xbench explore and mutants.
package explorecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/exit"
	"xidlab/internal/limit"
	"xidlab/internal/sched"
	"xidlab/internal/textfile"
)

// exploreFlags are the flags of xbench explore, as typed.
type exploreFlags struct {
	variant, mutant, program, strategy string
	bound                              string
	budget                             time.Duration
	seed                               uint64
	processes                          int
	list, progress, asked, mistakes    bool
	starvation                         bool
	with                               base.WithFlag
	replay, out, save                  string
}

const exploreBudget = 3 * time.Minute

func Command(inv *base.Invocation) *flagset.Command {
	f := &exploreFlags{}
	fs := flagset.New("explore")
	f.with.Define(fs)
	flagset.List(fs, &f.variant, "variant", "only these variants, `NAME,...` (see xbench list)")
	fs.StringVar(&f.mutant, "mutant", "", "check the mutant `NAME` (see xbench mutants -list)")
	flagset.List(fs, &f.program, "program", "programs to run, `NAME,...` (see -list), or the text of one;\n\tthe name \"none\" runs only the progress check")
	fs.StringVar(&f.strategy, "strategy", "", "search strategy: "+strings.Join(sched.Strategies(), ", ")+" (default: dpor;\n\tfor large programs dfs, with a bound that grows from 2)")
	fs.StringVar(&f.bound, "bound", "", "dfs: at most `N` preemptions, -1 for no limit (default 2);\n\tpct: bug depth (default 3)")
	fs.DurationVar(&f.budget, "budget", exploreBudget,
		"total search time, without the build; exceeded if it is too short\n\tto start most searches")
	fs.Uint64Var(&f.seed, "seed", 1, "seed for generated-sequences, and for the pct and random strategies")
	fs.IntVar(&f.processes, "processes", inv.Limits().Threads(runtime.NumCPU()), "search in `N` processes")
	fs.BoolVar(&f.list, "list", false, "list the programs and exit")
	fs.BoolVar(&f.asked, "asked", false, "check only the program's own calls, without the added checks of\n\tsnapshot bounds and of the final state")
	fs.BoolVar(&f.mistakes, "mistakes", false, "show minimal counterexamples for five bugs of a published design")
	fs.BoolVar(&f.progress, "progress", true, "check whether a stalled thread blocks the other threads, and count\n\tthe steps that their operations take")
	fs.BoolVar(&f.starvation, "starvation", false, "instead of searching, check that every operation completes while\n\twriters, readers and vacuums run without pause")
	fs.StringVar(&f.replay, "replay", "", "replay the violation saved in `FILE`")
	fs.StringVar(&f.out, "o", "violations", "write violations to `DIR`")
	base.SaveFlag(fs, &f.save)
	return &flagset.Command{
		Name: "explore", ShortUsage: "xbench explore [flags]", ShortHelp: "Model check the variants on small programs.",
		LongHelp: `A stateless model checker runs small programs on each variant, and checks their
interleavings against the sequential specification until the budget is spent.
Each violation is minimized, and saved as HTML and as a file for -replay. The shortest is printed.
The last line says PASS, FAIL or NO VERDICT, and what was not checked.
xbench first compiles itself with -tags sim, so it needs the go command. The method and
its limits are in docs/verification.md.

EXAMPLES
  xbench explore                                         all programs, until -budget is spent
  xbench explore -with ./mine -variant mine              your own manager
  xbench explore -list                                   list the programs
  xbench explore -variant epoch -program long-fork       one program
  xbench explore -program 'x=Begin; Commit(x) || s=Snapshot Includes(s, x)'
  xbench explore -budget 8h                              a longer search
  xbench explore -strategy pct -bound 4 -budget 8h       a randomized search
  xbench explore -replay violations/epoch-snapshot.json
  xbench explore -mistakes                               five example bugs
  xbench explore -starvation -variant epoch              the longest call of each operation
  xbench explore -save results                           for xbench report

EXIT CODES
  0    no search found a violation; with -mistakes, all five bugs were found
  1    a violation, a crash of the manager, or an operation that starves
  2    invalid arguments, code that cannot be model checked, or no verdict
  4    the go command is missing, or a file could not be written
  130  interrupted; the results cover the searches so far`,
		FlagSet: fs,
		Main:    "variant with budget replay save",
		Groups: []flagset.Group{
			{Title: "WHAT TO CHECK", Flags: "program list asked progress starvation mutant mistakes"},
			{Title: "SEARCH", Flags: "strategy bound seed processes"},
			{Title: "FILES", Flags: "o"},
		},
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			if err := base.CheckSave(fs, "list", "replay", "starvation"); err != nil {
				return err
			}
			if other := flagset.FirstChanged(fs, "program", "strategy", "bound", "asked", "mistakes", "budget", "seed", "list", "replay"); f.starvation && other != "" {
				return exit.UsageError(fmt.Errorf("-starvation runs a fixed set of scenarios: leave out -%s", other))
			}
			if other := flagset.FirstChanged(fs, "mutant", "mistakes"); len(f.with) > 0 && other != "" {
				return exit.UsageError(fmt.Errorf("-%s runs built-in mutants: leave out -with", other))
			}
			saved := replayed(f.replay)
			n := base.Needs{With: f.with, Variant: f.variant, Replay: saved.Variant, Sim: true, Verdict: true}
			if n.Mutants = f.mutant != "" || f.mistakes || saved.Mutant != ""; inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			return explorePrograms(ctx, inv, f)
		}),
	}
}

// replayed returns the subject of a saved violation, if it can be read. The replay itself reports any error.
func replayed(file string) (saved struct{ Variant, Mutant string }) {
	if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		text, _ := textfile.ReadFile(file, limit.SmallBytes)
		_ = json.Unmarshal(text, &saved)
	}
	return saved
}

// mutantsFlags are the flags of xbench mutants, as typed.
type mutantsFlags struct {
	mutant     string
	list, full bool
	budget     time.Duration
	processes  int
	save       string
}

func MutantsCommand(inv *base.Invocation) *flagset.Command {
	f := &mutantsFlags{}
	fs := flagset.New("mutants")
	flagset.List(fs, &f.mutant, "mutant", "only mutants whose names contain one of `TEXT,...`")
	fs.BoolVar(&f.list, "list", false, "list the mutants and exit")
	fs.BoolVar(&f.full, "full", false, "run every test layer on every mutant, not only the layers required to kill it")
	fs.DurationVar(&f.budget, "budget", 20*time.Minute, "approximate total time limit")
	fs.IntVar(&f.processes, "processes", inv.Limits().Threads(runtime.NumCPU()), "run in `N` processes")
	base.SaveFlag(fs, &f.save)
	return &flagset.Command{
		Name: "mutants", ShortUsage: "xbench mutants [flags]", ShortHelp: "Inject bugs into the variants and show which tests detect them.",
		LongHelp: `Each mutant is a manager with one deliberate bug, and names the test layers that
must kill it. xbench first compiles itself with the mutants, so it needs the go command.

EXAMPLES
  xbench mutants                                        only the required layers
  xbench mutants -full                                  the whole matrix
  xbench mutants -mutant epoch/                         one variant's mutants
  xbench explore -mutant epoch/retry-keeps-number       show a counterexample
  xbench mutants -save results                          for xbench report

EXIT CODES
  0    every mutant was killed
  1    a mutant survived a layer that must kill it
  2    invalid arguments, or a mutant that no longer matches the code
  4    the go command is missing, or a file could not be written
  130  interrupted`,
		FlagSet: fs,
		Exec: flagset.NoArguments(func(ctx context.Context) error {
			if err := base.CheckSave(fs, "list"); err != nil {
				return err
			}
			if n := (base.Needs{Mutants: true}); inv.Lacks(n) {
				return inv.Rebuild(ctx, n)
			}
			return killMutants(ctx, inv, f)
		}),
	}
}
