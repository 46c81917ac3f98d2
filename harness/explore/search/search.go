//go:build sim

package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// A Config says which programs to search on which managers, and for how long.
type Config struct {
	Variants []variants.Variant // each worker process must pass the same to [Serve]
	Mutant   string             // if set, it replaces the variants

	Programs     []explore.Program
	Chosen       bool         // the user has chosen them, so they are not translated for a variant with only sessions
	Small, Large sched.Config // by the size of the program
	Deepen       bool         // raise the bound of large programs while there is time
	Asked        bool         // see explore.Program
	Stalls       bool         // also check progress with one thread stopped
	Seed         uint64

	Budget     time.Duration
	Executions int // if positive, it limits each search, and replaces Small and Large
	Processes  int
	Args       []string // lead a further process of this executable to Serve

	Dir     string // gets the files of violations
	Command string // the shell command that explores the same variants
	// Test says that Command runs a Go test on one variant. It keeps only the failure that it prints, and the
	// failures in Dir are replayed first.
	Test     bool
	Gaps     []string                        // what the caller knows to be unchecked
	Started  func()                          // is called once the config is accepted; or nil
	Progress func(done float64, what string) // or nil
	Note     func(text string)               // gets what the user should know before the end; or nil

	mistakes bool
}

// A Report is the result of [Run].
type Report struct {
	Verdict   string // one line: PASS, FAIL or NO VERDICT, and what was not checked
	Err       error  // why the verdict is no PASS
	Text      string // the shortest failure of each manager, or else the tables of the searches
	Partial   bool   // the searches have ended early
	Unwritten error  // a violation could not be saved
	Evidence  *evidence.Explore

	Uninstrumented map[string]string // by variant: the code that its searches have run without instrumentation
}

// Run searches in worker processes until the budget is spent. It returns an error only if it cannot start.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	subjects, err := cfg.subjects()
	if err != nil {
		return nil, err
	}
	if cfg.Started != nil {
		cfg.Started()
	}
	if cfg.Note == nil {
		cfg.Note = func(string) {}
	}
	if cfg.Test {
		if r, err := cfg.replayKept(ctx); r != nil || err != nil {
			return r, err
		}
	}
	plan := plan{Subjects: subjects, Programs: cfg.Programs, Small: cfg.Small, Large: cfg.Large, Deepen: cfg.Deepen,
		Asked: cfg.Asked, Progress: cfg.Stalls, Translate: !cfg.Chosen, Processes: cfg.Processes,
		Executions: cfg.Executions}
	failures := &failures{Dir: cfg.Dir, Command: cfg.Command, Test: cfg.Test}
	var undecided []string // each reason of a variant once
	reasons, unchecked, began := map[[2]string]bool{}, map[string][]string{}, time.Now()
	jobs, searched := plan.Jobs(), 0
	found, ended := cfg.search(ctx, jobs, func(j *searchJob, o *outcome) {
		done := time.Since(began).Seconds() / cfg.Budget.Seconds()
		if searched++; cfg.Executions > 0 {
			done = float64(searched) / float64(len(jobs))
		}
		if cfg.Progress != nil {
			cfg.Progress(min(done, 1), j.String())
		}
		if key := [2]string{j.Variant, o.NoVerdict}; o.NoVerdict != "" && !reasons[key] {
			reasons[key], undecided = true, append(undecided, format.Line(j.String()+": "+o.NoVerdict))
			if slices.ContainsFunc(cfg.Variants, inspect.BuiltIn) { // those will take the rest of the budget
				cfg.Note(undecided[len(undecided)-1])
			}
		}
		unchecked[j.Variant] = append(unchecked[j.Variant], o.Unchecked...)
		failures.Add(j, o)
	})
	var text strings.Builder
	if failures.Print(&text); failures.Subjects == nil { // the tables would push a failure off the screen
		printTable(&text, found.Explore)
		writeWaits(&text, found.waits)
	}
	failures.Tell(found.Explore)
	found.failed, found.undecided = failures.Subjects, undecided
	found.gaps = append(vacuumGaps(&text, cfg.Variants, found.failed), found.gaps...)
	r := &Report{Partial: ended != nil, Unwritten: failures.Unwritten, Evidence: found.Explore}
	r.Uninstrumented = map[string]string{}
	for _, v := range cfg.Variants {
		if code := slices.Compact(slices.Sorted(slices.Values(unchecked[v.Name]))); len(code) > 0 {
			r.Uninstrumented[v.Name] = strings.Join(code, ", ")
			found.gaps = append(found.gaps, fmt.Sprintf("%s uses %s, which is not instrumented, so a missing lock "+
				"around it can pass (run xbench check with GOFLAGS=-race)", v.Name, r.Uninstrumented[v.Name]))
		}
	}
	r.Verdict, r.Err = found.conclude(&text, &cfg, ended)
	r.Text = text.String()
	return r, nil
}

// subjects returns jobs that know what they are about.
func (c *Config) subjects() (subjects []searchJob, err error) {
	if c.Mutant != "" {
		subjects = []searchJob{{Mutant: c.Mutant}}
		_, err = FindMutant(c.Mutant)
	}
	for _, v := range c.Variants {
		subjects, err = append(subjects, jobOf(v)), cmp.Or(err, checkExplorable(v))
	}
	if err != nil {
		return nil, exit.UsageError(err)
	}
	return subjects, nil
}

// leastExtended is the shortest budget that may be overrun. A shorter one leaves no time to start a worker.
const leastExtended = time.Millisecond

// search runs the jobs within the budget and returns what they found. If the budget is too short for
// a verdict, it runs them again with a minimum time for each.
func (c *Config) search(ctx context.Context, jobs []searchJob, done func(*searchJob, *outcome)) (findings, error) {
	started := time.Now()
	pool := workerPool{Processes: c.Processes, Budget: c.Budget, Args: c.Args}
	outcomes, err := pool.Run(ctx, jobs, done)
	if err == nil && c.Budget >= leastExtended && c.needsTime(jobs, outcomes) {
		pool.Least = min(max(c.Budget/300, 200*time.Millisecond), time.Second)
		outcomes, err = pool.Run(ctx, jobs, done)
	}
	e := summarise(jobs, outcomes, c.Command)
	e.Seed, e.Processes, e.ProgramsChosen = c.Seed, c.Processes, c.Chosen
	e.BudgetSeconds, e.WallSeconds = c.Budget.Seconds(), time.Since(started).Seconds()
	waits, gaps := gatherWaits(jobs, outcomes), gaps(e, jobs, outcomes)
	return findings{Explore: e, waits: waits, gaps: gaps, mostRan: mostRan(outcomes)}, err
}

func mostRan(outcomes []*outcome) bool {
	ran := slices.DeleteFunc(slices.Clone(outcomes), func(o *outcome) bool { return o == nil })
	return 2*len(ran) >= len(outcomes)
}

// needsTime reports whether only the budget has kept the jobs from a verdict.
func (c *Config) needsTime(jobs []searchJob, outcomes []*outcome) bool {
	if c.mistakes {
		return slices.ContainsFunc(outcomes, func(o *outcome) bool {
			return o == nil || o.Late && o.Violation == nil
		})
	}
	settled := slices.ContainsFunc(outcomes, func(o *outcome) bool {
		return o != nil && (o.Violation != nil || o.Error != "" || o.NoVerdict != "")
	})
	found := findings{Explore: summarise(jobs, outcomes, c.Command), mostRan: mostRan(outcomes)}
	return !settled && errors.Is(found.fault(), errNoTime)
}

// vacuumGaps returns what the searches cannot show about the vacuum of the user's variants. It prints the cause of a
// failure that may lie in an unsupported RetainSnapshot.
func vacuumGaps(w io.Writer, list []variants.Variant, failed []string) (gaps []string) {
	defer sched.Control()()
	names := map[string][]string{} // by gap
	for _, v := range list {
		if inspect.BuiltIn(v) {
			continue
		}
		sched.Reset()
		sched.Sequential(func() { // the searches have reported any panic
			m := v.Small()
			for _, gap := range inspect.VacuumGaps(m) {
				names[gap] = append(names[gap], v.Name)
			}
			if slices.Contains(failed, v.Name) && inspect.RefusesImports(m) {
				fmt.Fprintf(w, "%s: %s\n", v.Name, inspect.NoImport)
			}
		})
	}
	for _, gap := range slices.Sorted(maps.Keys(names)) {
		gaps = append(gaps, format.List(names[gap], "and")+": "+gap)
	}
	return gaps
}

// writeWaits prints the progress table, and names the subjects on which none of its programs ran.
func writeWaits(w io.Writer, waits waits) {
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
