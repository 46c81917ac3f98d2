//go:build sim

package explorecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/render"
	"xidlab/cli/internal/search"
	"xidlab/harness/evidence"
	"xidlab/harness/explore"
	"xidlab/harness/workload"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/lifecycle"
	"xidlab/internal/sched"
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
	jobs, err := plannedJobs(inv, f)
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
	failures := &search.Failures{Dir: f.out, Command: f.command()}
	if inv.Test != nil {
		if err := replayKept(ctx, inv, f.out); err != nil {
			return err
		}
		failures.Command, failures.Test = inv.Test.Rerun, true
	}
	var undecided []string // each reason of a variant once
	reasons := map[[2]string]bool{}
	p, began := render.NewProgress(inv.Log), time.Now()
	if inv.Test == nil {
		p.Stage(fmt.Sprintf("searching with a budget of %v", f.budget))
	}
	found, err := f.search(ctx, jobs, func(j *search.Job, o *search.Outcome) {
		p.Bar(min(time.Since(began).Seconds()/f.budget.Seconds(), 1), j.String())
		if key := [2]string{j.Variant, o.NoVerdict}; o.NoVerdict != "" && !reasons[key] {
			reasons[key], undecided = true, append(undecided, format.Line(j.String()+": "+o.NoVerdict))
			if f.variant == "" { // the built-in variants will take the rest of the budget
				p.Clear()
				inv.Note(undecided[len(undecided)-1])
			}
		}
		failures.Add(j, o)
	})
	p.Clear()
	if errors.Is(err, context.Canceled) {
		fmt.Fprintln(inv.Log, "interrupted: the results below cover only the searches so far")
	}
	if failures.Print(inv.Out); failures.Subjects == nil { // the tables would push a failure off the screen
		search.Print(inv.Out, found.Explore)
		writeWaits(inv.Out, found.waits)
	}
	if failures.Unwritten != nil {
		fmt.Fprintf(inv.Log, "xbench explore: a violation could not be written: %v; the schedule is above\n", failures.Unwritten)
	}
	inv.LabelModels(f.variant, f.mutant)
	failures.Tell(found.Explore)
	unsaved := save.Save(inv, err != nil, func(e *evidence.File) { e.Explore = found.Explore })
	found.failed, found.undecided = failures.Subjects, undecided
	found.gaps = append(vacuumGaps(inv, jobs, found.failed), found.gaps...)
	return exit.Join(found.conclude(inv, err), unsaved)
}

// vacuumGaps returns what the searches cannot show about the vacuum of the user's variants. It prints the cause of a
// failure that may lie in an unsupported RetainSnapshot.
func vacuumGaps(inv *base.Invocation, jobs []search.Job, failed []string) (gaps []string) {
	defer sched.Control()()
	names := map[string][]string{} // by gap
	for _, v := range inv.Variants {
		if base.BuiltIn(v) || !slices.ContainsFunc(jobs, func(j search.Job) bool { return j.Variant == v.Name }) {
			continue
		}
		sched.Reset()
		sched.Sequential(func() { // the searches have reported any panic
			m := v.Small()
			for _, gap := range base.VacuumGaps(m) {
				names[gap] = append(names[gap], v.Name)
			}
			if slices.Contains(failed, v.Name) && base.RefusesImports(m) {
				fmt.Fprintf(inv.Out, "%s: %s\n", v.Name, base.NoImport)
			}
		})
	}
	for _, gap := range slices.Sorted(maps.Keys(names)) {
		gaps = append(gaps, format.List(names[gap], "and")+": "+gap)
	}
	return gaps
}

// noVerdict is the error of a manager that the model checker cannot judge.
func noVerdict(inv *base.Invocation, err error) error {
	inv.Verdict = base.VerdictLine(err, "")
	return exit.UsageError(err)
}

// writeWaits prints the progress table, and names the subjects on which none of its programs ran.
func writeWaits(w io.Writer, waits search.Waits) {
	var ran, skipped []string
	for _, s := range waits.Subjects {
		if len(waits.Ops[s]) > 0 {
			ran = append(ran, s)
		} else {
			skipped = append(skipped, s)
		}
	}
	if len(ran) > 0 {
		explore.WriteProgress(w, ran, waits.Ops)
	}
	if len(ran) > 0 && len(waits.Late) > 0 {
		fmt.Fprintf(w, "\nthe progress table may be too favourable for %s, because some of its programs did not end: raise -budget\n", format.List(waits.Late, "and"))
	}
	if len(skipped) > 0 {
		fmt.Fprintf(w, "progress was not checked for %s: no program of that check ran\n", format.List(skipped, "and"))
	}
}

// checkStarvation is explore -starvation.
func checkStarvation(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	subjects, err := chosenSubjects(inv, f)
	if err != nil {
		return exit.UsageError(err)
	}
	starved, skipped := 0, 0
	for _, s := range subjects {
		n, err := search.Starvation(ctx, inv.Out, &s, inv.Variants)
		if errors.Is(err, workload.ErrUnsupported) {
			if skipped++; skipped == len(subjects) {
				return noVerdict(inv, errors.New("no verdict: -starvation makes plain calls, but the manager offers only sessions; choose others with -variant"))
			}
			fmt.Fprintf(inv.Out, "%s: not checked, because it offers only sessions\n", s.Variant)
			continue
		}
		if errors.Is(err, context.Canceled) {
			return exit.WithCode(exit.Interrupted, errors.New("interrupted: only the operations shown were checked"))
		}
		starved += n
		if starved == 0 && search.StarvationUndecided(err) {
			return noVerdict(inv, err)
		}
		if err != nil {
			return exit.WithCode(exit.Failed, err)
		}
	}
	inv.LabelModels(f.variant, f.mutant)
	if starved > 0 {
		return exit.WithCode(exit.Failed, fmt.Errorf("operations that starve: %d", starved))
	}
	_, err = fmt.Fprintf(inv.Out, "each operation returns within %d of its own steps\n"+
		"other threads ran every %d steps; for shorter retry loops, see the progress table of xbench explore\n", search.StarvationLimit, search.StarvationPeriod)
	return err
}

// plannedJobs returns the searches that f asks for.
func plannedJobs(inv *base.Invocation, f *exploreFlags) (jobs []search.Job, err error) {
	if err := checkPool(f.budget, f.processes); err != nil {
		return nil, err
	}
	subjects, err := chosenSubjects(inv, f)
	if err != nil {
		return nil, err
	}
	programs := search.Programs()
	if f.program == "none" && !f.progress {
		return nil, errors.New("-program none with -progress=false checks nothing: leave one of them out")
	} else if f.program == "none" {
		programs = nil
	} else if f.program != "" {
		programs = nil
		names := flagset.Split(f.program)
		if strings.ContainsAny(f.program, " ;|(=") {
			names = []string{f.program} // a text
		}
		for _, name := range names {
			p, err := search.FindProgram(name)
			if err != nil {
				return nil, err
			}
			programs = append(programs, p)
		}
	}
	plan := search.Plan{
		Subjects: subjects, Programs: programs, Processes: f.processes,
		Deepen: f.strategy == "" && f.bound == "", Asked: f.asked, Progress: f.progress, Translate: f.program == "",
	}
	if inv.Test != nil {
		plan.Executions = inv.Test.Executions
	}
	if len(programs) > 0 {
		if plan.Small, err = chosenSearch(f, false); err != nil {
			return nil, err
		}
		plan.Large, err = chosenSearch(f, true)
	}
	return plan.Jobs(), err
}

// leastExtended is the shortest budget that may be overrun. A shorter one leaves no time to start a worker.
const leastExtended = time.Millisecond

// search runs the jobs within the budget and returns what they found. If the budget is too short for
// a verdict, it runs them again with a minimum time for each.
func (f *exploreFlags) search(ctx context.Context, jobs []search.Job, done func(*search.Job, *search.Outcome)) (findings, error) {
	started := time.Now()
	pool := search.Pool{Processes: f.processes, Budget: f.budget}
	if f.test != nil {
		pool.Args = f.test.Args
	}
	outcomes, err := pool.Run(ctx, jobs, done)
	if err == nil && f.budget >= leastExtended && f.needsTime(jobs, outcomes) {
		pool.Least = min(max(f.budget/300, 200*time.Millisecond), time.Second)
		outcomes, err = pool.Run(ctx, jobs, done)
	}
	e := search.Evidence(jobs, outcomes, f.command())
	e.Seed, e.Processes, e.ProgramsChosen = f.seed, f.processes, f.program != ""
	e.BudgetSeconds, e.WallSeconds = f.budget.Seconds(), time.Since(started).Seconds()
	waits, gaps := search.GatherWaits(jobs, outcomes), search.Gaps(e, jobs, outcomes)
	return findings{Explore: e, waits: waits, gaps: gaps, mostRan: mostRan(outcomes)}, err
}

func mostRan(outcomes []*search.Outcome) bool {
	ran := slices.DeleteFunc(slices.Clone(outcomes), func(o *search.Outcome) bool { return o == nil })
	return 2*len(ran) >= len(outcomes)
}

// needsTime reports whether only the budget has kept the jobs from a verdict.
func (f *exploreFlags) needsTime(jobs []search.Job, outcomes []*search.Outcome) bool {
	if f.mistakes {
		return slices.ContainsFunc(outcomes, func(o *search.Outcome) bool {
			return o == nil || o.Late && o.Violation == nil
		})
	}
	settled := slices.ContainsFunc(outcomes, func(o *search.Outcome) bool {
		return o != nil && (o.Violation != nil || o.Error != "" || o.NoVerdict != "")
	})
	found := findings{Explore: search.Evidence(jobs, outcomes, f.command()), mostRan: mostRan(outcomes)}
	return !settled && errors.Is(found.fault(), errNoTime)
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

// chosenSubjects returns jobs that know what they are about.
func chosenSubjects(inv *base.Invocation, f *exploreFlags) (subjects []search.Job, err error) {
	if f.mutant != "" {
		if f.variant != "" {
			return nil, errors.New("-variant and -mutant cannot be combined: leave one of them out")
		}
		_, err := search.FindMutant(f.mutant)
		return []search.Job{{Mutant: f.mutant}}, err
	}
	chosen, err := inv.ChosenVariants(f.variant)
	for _, v := range chosen {
		if err := search.CheckExplorable(v); err != nil {
			return nil, err
		}
		subjects = append(subjects, search.JobOf(v))
	}
	return subjects, err
}

// chosenSearch returns how to search a program.
func chosenSearch(f *exploreFlags, large bool) (cfg sched.Config, err error) {
	cfg.Seed = f.seed
	if large {
		cfg.Strategy = sched.DFS
	}
	if f.strategy != "" {
		if err := workload.CheckName("strategy", f.strategy, sched.Strategies()); err != nil {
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
	r, err := search.Replay(ctx, f.replay, f.command(), inv.Variants)
	if errors.Is(err, explore.ErrNoVerdict) {
		return noVerdict(inv, err)
	} else if err != nil {
		return exit.UsageError(err)
	}
	if err := search.Shown(r).WriteText(inv.Out); err != nil {
		return err
	}
	if r.Failure != "" {
		program, failure := cmp.Or(r.Program, "the program"), strings.TrimSuffix(search.Shown(r).Failure, ".")
		return exit.WithCode(exit.Failed, fmt.Errorf("%s on %s: %s", program, r.Variant, failure))
	}
	return nil
}

// showMistakes searches the programs of the mistakes and shows, for each, the
// interleaving that is found. It is an error if one is not.
func showMistakes(ctx context.Context, inv *base.Invocation, f *exploreFlags) error {
	save, err := base.NewSaver(inv, f.save, evidence.KindMistakes)
	if err != nil {
		return err
	}
	found, err := f.search(ctx, search.Mistakes(), func(*search.Job, *search.Outcome) {})
	e := found.Explore
	missed, unwritten := render.Mistakes(inv.Out, e)
	unsaved := exit.Join(unwritten, save.Save(inv, err != nil, func(to *evidence.File) { to.Explore = e }))
	switch {
	case errors.Is(err, context.Canceled):
		err = exit.WithCode(exit.Interrupted, errors.New("interrupted: the results cover only the searches so far"))
	case err == nil && missed != nil && e.Totals("", "").States[evidence.Complete] < len(missed):
		err = noVerdict(inv, errors.New("no verdict: the searches did not end: raise -budget"))
	case err == nil && missed != nil:
		err = exit.WithCode(exit.Failed, fmt.Errorf("not found: %s", strings.Join(missed, ", ")))
	}
	return exit.Join(err, unsaved)
}

// ServeIfWorker does not return if this process is a search worker.
func ServeIfWorker(inv *base.Invocation) {
	if !search.IsWorker() {
		return
	}
	signal.Ignore(os.Interrupt) // the parent handles it
	lifecycle.EndWithParent()
	w := search.Worker{Variants: inv.Variants, Stress: worker{inv}.stressMutant}
	fmt.Fprintln(inv.Log, "xbench:", w.Serve(os.Stdin, inv.Out))
	os.Exit(exit.Environment)
}
