//go:build sim

package explorecmd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/harness/check"
	"xidlab/harness/explore/search"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/limit"
	"xidlab/internal/parameter"
	"xidlab/internal/sched"
	"xidlab/internal/textfile"
	"xidlab/variants"
)

// explorePrograms searches, and reports.
func explorePrograms(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	if f.list {
		w := format.Columns(inv.Out)
		for _, p := range search.Programs() {
			size := ""
			if p.Large {
				size = " (large)"
			}
			fmt.Fprintf(w, "%s%s\t%s\n\t  %s\n", p.Name, size, p.About, p.Text)
		}
		return w.Flush()
	}
	if f.replay != "" {
		return inv.Conclude(replayFile(ctx, inv, f), "the violation no longer occurs", "other schedules and programs (leave out -replay)")
	}
	if f.starvation {
		return inv.Conclude(checkStarvation(ctx, inv, f), "no operation starves", "other schedules, and the results of the calls (leave out -starvation)")
	}
	if f.mistakes {
		if f.variant != "" || f.mutant != "" || f.program != "" || f.strategy != "" || f.asked {
			return exit.UsageError(errors.New("-mistakes runs a fixed set of searches: leave out -variant, -mutant, -program, -strategy and -asked"))
		}
		if err := checkPool(f.budget, f.processes); err != nil {
			return exit.UsageError(err)
		}
		return inv.Conclude(showMistakes(ctx, inv, f), "the model checker found each of the planted bugs", "the variants themselves (leave out -mistakes)")
	}
	cfg, err := configure(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	kind := evidence.KindExplore
	if f.mutant != "" {
		kind = evidence.KindMistakes
	}
	save, err := base.NewSaver(inv, f.save, kind)
	if err != nil {
		return err
	}
	p := render.NewProgress(inv.Log)
	cfg.Started = func() { p.Stage(fmt.Sprintf("searching with a budget of %v", f.budget)) }
	cfg.Progress, cfg.Note = p.Bar, func(text string) { p.Clear(); inv.Note(text) }
	r, err := search.Run(ctx, cfg)
	if p.Clear(); err != nil {
		return err
	}
	if errors.Is(r.Err, context.Canceled) {
		fmt.Fprintln(inv.Log, "interrupted: the results below cover only the searches so far")
	}
	if fmt.Fprint(inv.Out, r.Text); r.Unwritten != nil {
		fmt.Fprintf(inv.Log, "xbench explore: a violation could not be written: %v; the schedule is above\n", r.Unwritten)
	}
	inv.LabelModels(f.variant, f.mutant)
	inv.Verdict = r.Verdict
	return exit.Join(r.Err, save.Save(inv, r.Partial, func(e *evidence.File) {
		e.Explore = r.Evidence
		for i, d := range e.Designs {
			e.Designs[i].Uninstrumented = r.Uninstrumented[d.Variant]
		}
	}))
}

// checkStarvation is explore -starvation.
func checkStarvation(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	cfg, err := chosenSubjects(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	if err := search.Starvation(ctx, inv.Out, cfg); err != nil {
		return err
	}
	inv.LabelModels(f.variant, f.mutant)
	return nil
}

// configure returns the searches that f asks for.
func configure(inv *base.Invocation, f *exploreFlags) (cfg search.Config, err error) {
	if err := checkPool(f.budget, f.processes); err != nil {
		return cfg, err
	}
	if cfg, err = chosenSubjects(inv, f); err != nil {
		return cfg, err
	}
	cfg.Chosen, cfg.Deepen, cfg.Asked, cfg.Stalls = f.program != "", f.strategy == "" && f.bound == "", f.asked, f.progress
	cfg.Dir, cfg.Gaps = f.out, unexploredSizes(inv.Tuned)
	names := flagset.Split(f.program)
	switch {
	case f.program == "none" && !f.progress:
		return cfg, errors.New("-program none with -progress=false checks nothing: leave one of them out")
	case f.program == "none":
		return cfg, nil
	case f.program == "":
		cfg.Programs = search.Programs()
	case strings.ContainsAny(f.program, " ;|(="):
		names = []string{f.program} // a text
	}
	for _, name := range names {
		p, err := search.FindProgram(name)
		if err != nil {
			return cfg, err
		}
		cfg.Programs = append(cfg.Programs, p)
	}
	if cfg.Small, err = chosenSearch(f, false); err == nil {
		cfg.Large, err = chosenSearch(f, true)
	}
	return cfg, err
}

// unexploredSizes names the parameters that the searches have made smaller.
func unexploredSizes(list []variants.Variant) (gaps []string) {
	for _, v := range list {
		for _, key := range parameter.Keys(v.Name) {
			_, value := parameter.Cut(v.Name, key)
			if n, _ := parameter.Number(value); n > parameter.MostExplored {
				gaps = append(gaps, fmt.Sprintf("the full size of %s (searched with %s=%d)",
					v.Name, key, parameter.MostExplored))
			}
		}
	}
	return gaps
}

// command is the start of a shell command that explores the same variants.
func (f *exploreFlags) command() string { return base.SimCommand() + " explore" + f.with.Suffix() }

// checkPool validates -budget and -processes.
func checkPool(budget time.Duration, processes int) error {
	if budget <= 0 {
		return fmt.Errorf("-budget %v: give a positive duration", budget)
	}
	if processes < 1 {
		return fmt.Errorf("-processes %d: give a positive number", processes)
	}
	return nil
}

// chosenSubjects returns a config with the variants or the mutant, and the limits.
func chosenSubjects(inv *base.Invocation, f *exploreFlags) (cfg search.Config, err error) {
	cfg = search.Config{Mutant: f.mutant, Seed: f.seed, Budget: f.budget, Processes: f.processes, Command: f.command()}
	if f.mutant == "" {
		cfg.Variants, err = inv.ChosenVariants(f.variant)
	} else if f.variant != "" {
		err = errors.New("-variant and -mutant cannot be combined: leave one of them out")
	}
	return cfg, err
}

// chosenSearch returns how to search a program.
func chosenSearch(f *exploreFlags, large bool) (cfg sched.Config, err error) {
	cfg.Seed = f.seed
	if large {
		cfg.Strategy = sched.DFS
	}
	if f.strategy != "" {
		if err := format.CheckName("strategy", f.strategy, sched.Strategies()); err != nil {
			return cfg, err
		}
		cfg.Strategy, _ = sched.ParseStrategy(f.strategy)
	}
	if f.bound == "" {
		cfg.Bound = map[sched.Strategy]int{sched.DFS: 2, sched.PCT: 3}[cfg.Strategy]
		return cfg, nil
	}
	if cfg.Bound, err = strconv.Atoi(f.bound); err != nil {
		return cfg, fmt.Errorf("-bound %q: give a number", f.bound)
	}
	switch {
	case f.strategy == "":
		err = errors.New("-bound requires -strategy dfs or -strategy pct")
	case cfg.Strategy == sched.DFS && cfg.Bound < -1:
		err = fmt.Errorf("-bound %d: for dfs, give a number of preemptions, or -1 for no limit", cfg.Bound)
	case cfg.Strategy == sched.PCT && cfg.Bound < 1:
		err = fmt.Errorf("-bound %d: for pct, give a depth of at least 1", cfg.Bound)
	case cfg.Strategy != sched.DFS && cfg.Strategy != sched.PCT:
		err = fmt.Errorf("-bound applies only to dfs and pct, not to %v", cfg.Strategy)
	}
	return cfg, err
}

// replayFile shows a violation again.
func replayFile(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	text, err := textfile.ReadFile(f.replay, limit.SmallBytes)
	if err != nil {
		return exit.UsageError(err)
	}
	return search.Replay(ctx, inv.Out, f.replay, text, search.Config{Variants: inv.Variants, Command: f.command()})
}

// showMistakes is explore -mistakes.
func showMistakes(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	save, err := base.NewSaver(inv, f.save, evidence.KindMistakes)
	if err != nil {
		return err
	}
	r := search.Mistakes(ctx, search.Config{Seed: f.seed, Budget: f.budget, Processes: f.processes, Command: f.command()})
	fmt.Fprint(inv.Out, r.Text)
	return exit.Join(r.Err, save.Save(inv, r.Partial, func(e *evidence.File) { e.Explore = r.Evidence }))
}

// ServeIfWorker does not return if this process is a search worker.
func ServeIfWorker(inv *base.Invocation) {
	search.Serve(inv.Out, inv.Variants, func(seed uint64) (check.Config, error) {
		f := &checkcmd.Settings{Clock: "both", Pressure: "both", Duration: checkcmd.QuickDuration, Seed: seed}
		cfg, _, err := checkcmd.Configure(inv, f, inv.Topology())
		cfg.Budget = f.Duration
		return cfg, err
	})
}
