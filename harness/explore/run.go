package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// A Result is the outcome of a search of one program on one manager.
type Result struct {
	Stats     sched.Stats
	histories int // distinct histories (results and call orders) checked

	// Lacks names the interfaces that the program needs and the manager does not
	// implement. If there are any, the program was not run.
	Lacks []string

	Violation *Violation // the first violation found, or nil

	// SkipsCatchUp is set if the horizon may lag for longer than an execution can wait. The search then has not checked
	// that it catches up, and may not have reached the code that moves it.
	SkipsCatchUp bool
}

// A Violation is an execution that the contract does not allow.
type Violation struct {
	Kind       string // NotLinearizable, notSerializable, or a failure of the execution itself
	Executions int    // the number of executions that it took to find the violation
	Program    Program
	Schedule   sched.Schedule // the schedule of Program that reproduces the violation
	Report     *Report        // the caller fills in Variant, Found, Seed and Replay
	Cut        bool           // time ran out before Program and Schedule were fully minimised

	ignoresLag bool // the second search has found it; see lagIgnored
}

// NotLinearizable is the kind of a violation in which no order of the operations
// explains their results.
const NotLinearizable = "not linearizable"

// notSerializable is the kind of a violation in which the committed
// serializable transactions have no serial order.
const notSerializable = "not serializable"

// ScheduleMismatch is the Failure of a replay whose schedule was recorded on other code.
const ScheduleMismatch = "the schedule does not fit this program on this manager"

// Run explores a program as cfg specifies, on managers created by open, and
// stops at the first violation. It minimises the violation until ctx ends. If
// the search is inconclusive, the error wraps [ErrNoVerdict].
//
// The check of one execution covers all interleavings that have the same order of
// accesses. Every call of open must return an identical, deterministic manager. Calls
// of Run must not overlap; see package sched.
func Run(ctx context.Context, open func() core.Manager, p Program, cfg Config) (*Result, error) {
	r, err := Search(ctx, open, p, cfg)
	if err == nil && r.Violation != nil {
		r.Violation.Minimise(ctx, open, cfg)
	}
	return r, err
}

// Search works like [Run] but does not minimise, so a violation has no Report until
// [Violation.Minimise] is called.
func Search(ctx context.Context, open func() core.Manager, p Program, cfg Config) (*Result, error) {
	s, err := p.parse()
	if err != nil {
		return nil, fmt.Errorf("program %s: %w", p.Name, err)
	}
	defer sched.Control()()
	m, err := examineNew(open)
	if err != nil {
		return nil, err
	}
	r := &Result{Lacks: m.lacks(s)}
	if len(r.Lacks) > 0 {
		return r, nil
	}
	if err := s.checkVisible(m); err != nil {
		return nil, err
	}
	e := newExplorer(s, open)
	found := e.search(ctx, cfg)
	r.Stats, r.histories, r.SkipsCatchUp = e.stats, e.histories, e.c.Lags && !e.c.briefLag && !e.c.noVacuum
	if found != nil && e.c.checksLag {
		again := newExplorer(s, ignoringLag(open))
		cfg.MaxExecutions = min(cmp.Or(cfg.MaxExecutions, executionsAfterLag), executionsAfterLag)
		if worse := again.search(ctx, cfg); worse != nil {
			e, found = again, worse
		}
	}
	switch {
	case cfg.Suspend != nil: // a schedule alone does not repeat such an execution
	case found != nil && found.kind == endlessWait:
		err = fmt.Errorf("%w: %w", ErrNoVerdict, errEndlessWait)
	case found != nil:
		err = e.confirm(found)
	case r.Stats.Executions > 0:
		err = e.probe(e.first)
	}
	if err != nil {
		return nil, err
	}
	if found != nil {
		p.Text = s.String()
		r.Violation = &Violation{Kind: found.kind, Executions: r.Stats.Executions, Program: p, Schedule: found.schedule}
		r.Violation.ignoresLag = e.c.ignoresLag
	}
	return r, nil
}

// Minimise shrinks the program and schedule of v until they are minimal or ctx ends.
// Pass the cfg of the search that found v; Minimise runs similar searches. If v.Cut
// is set, it resumes the earlier minimisation.
func (v *Violation) Minimise(ctx context.Context, open func() core.Manager, cfg Config) {
	s, err := v.Program.parse()
	if err != nil {
		panic("explore: a program that was already searched is invalid: " + err.Error())
	}
	defer sched.Control()()
	if v.ignoresLag {
		open = ignoringLag(open)
	}
	seen, _ := examineNew(open) // the search has reported any error
	m := minimiser{ctx: ctx, open: open, cfg: cfg, kind: v.Kind, maxOpen: seen.maxOpen, engine: seen.engine}
	s, v.Schedule = m.minimise(s, v.Schedule)
	v.Program.Text = s.String()
	v.Report = replay(ctx, open, v.Program, s, v.Schedule)
	v.Cut = m.cut || ctx.Err() != nil
}

// Replay runs one schedule of a program. The report's Failure is empty if
// nothing is wrong.
func Replay(open func() core.Manager, p Program, schedule sched.Schedule) (*Report, error) {
	s, err := p.parse()
	if err != nil {
		return nil, fmt.Errorf("program %s: %w", p.Name, err)
	}
	defer sched.Control()()
	m, err := examineNew(open)
	if err != nil {
		return nil, err
	}
	if lacks := m.lacks(s); len(lacks) > 0 {
		return nil, fmt.Errorf("program %s needs %v, which the manager does not have", p.Name, lacks)
	}
	if err := s.checkVisible(m); err != nil {
		return nil, err
	}
	if m.SessionsOnly && replay(context.Background(), ignoringLag(open), p, s, schedule).Failure != "" {
		open = ignoringLag(open)
	}
	r := replay(context.Background(), open, p, s, schedule)
	if r.Failure != "" && r.Failure != ScheduleMismatch {
		e := newExplorer(s, open)
		found := e.examine(sched.Rerun(e.c.start, schedule))
		if found == nil {
			return nil, errUnrepeatable
		}
		if err := e.confirm(found); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// An explorer searches one script.
type explorer struct {
	*checker
	stats   sched.Stats
	first   sched.Schedule // of the search
	failure *sched.Failure // of the execution that was judged last
}

func newExplorer(s *script, open func() core.Manager) *explorer {
	return &explorer{checker: newChecker(newClient(s, open))}
}

// A finding is a wrong execution.
type finding struct {
	kind     string
	schedule sched.Schedule
	steps    int
	answers  string // if the execution itself did not fail
}

// search returns the first finding, or nil.
func (e *explorer) search(ctx context.Context, cfg Config) (found *finding) {
	judged := map[uint64]bool{} // a depth-first search repeats many orders of the dependent accesses
	e.stats = sched.Explore(ctx, cfg, e.c.start, func(x *sched.Execution) bool {
		if e.first == nil {
			e.first = x.Schedule()
		}
		if cfg.Strategy == sched.DFS && x.Failure() == nil && len(judged) < maxJudges {
			trace := x.Trace()
			if judged[trace] {
				return true
			}
			judged[trace] = true
		}
		found = e.examine(x)
		return found == nil && ctx.Err() == nil // to judge a long program may take as long as all else
	})
	return found
}

// examine returns x as a finding, or nil if nothing is wrong.
func (e *explorer) examine(x *sched.Execution) *finding {
	kind := e.judgeExecution(x)
	if kind == "" {
		return nil
	}
	f := &finding{kind: kind, schedule: x.Schedule(), steps: x.Steps()}
	if e.failure == nil {
		f.answers = e.answers()
	}
	return f
}

// judgeExecution returns what kind of violation x is, or "".
func (e *explorer) judgeExecution(x *sched.Execution) string {
	if e.failure = x.Failure(); e.failure == nil && !e.c.gaveUp() {
		e.failure = e.c.finish()
	}
	if e.failure == nil && e.c.gaveUp() || e.failure != nil && e.failure.GaveUp {
		return ""
	} else if e.failure != nil && e.c.waits.explains(e.failure) {
		return endlessWait
	} else if e.failure != nil {
		return e.failure.Kind.String()
	}
	if e.c.needs&serializes != 0 && e.judge().anomaly != nil {
		return notSerializable
	}
	if !e.check(x) {
		return NotLinearizable
	}
	return ""
}

// replay runs one schedule and describes it, in as few words as it finds while ctx
// lasts.
func replay(ctx context.Context, open func() core.Manager, p Program, s *script, schedule sched.Schedule) *Report {
	e := newExplorer(s, open)
	var log engineLog
	log.attach(e.c, open)
	x := sched.Replay(e.c.start, schedule, nil)
	r := &Report{
		Program: p.Name, About: p.About, Text: p.Text,
		Schedule: schedule.String(), Events: x.Events(),
	}
	failing, f := -1, x.Failure()
	ended := f == nil && !x.Deviated() && !e.c.gaveUp() // the threads have
	if ended {
		f = e.c.finish()
	}
	switch {
	case x.Deviated():
		r.Failure = ScheduleMismatch
	case f == nil && e.c.gaveUp(), f != nil && f.GaveUp:
	case f != nil:
		r.Failure, r.Witness = describeFailure(f)
		if failing = f.Op; len(f.Waiting) > 0 {
			failing = f.Waiting[0].Op
		} else if f.Kind == sched.DataRace { // it has two sides, and no wrong result
			failing = -1
		}
	case e.c.anomaly() != nil:
		r.Failure, r.Witness = notSerializable, e.c.anomaly()
	case !e.check(x):
		r.Failure = NotLinearizable
		e.literal = true
		if e.check(x) { // it is another order of calls that is wrong
			e.literal = false
		}
		r.Witness, failing = e.witness(ctx, x)
	}
	r.Witness = append(r.Witness, origins(x, r.Events)...)
	if e.c.reached != nil { // or else New has failed
		r.Before = e.c.sequential(s, s.setup, e.c.setup)
	}
	for i, op := range x.Ops(nil) {
		r.Ops = append(r.Ops, ReportOp{
			Thread: op.Thread, Text: s.text(s.stepsOfThreads()[i]), Answer: e.answerOf(x, i, op),
			Called: op.Called, Returned: op.Returned, Failing: i == failing,
		})
	}
	if ended && e.c.concluding {
		r.After = e.c.sequential(s, s.end, e.c.end)
	}
	r.Engine = log.report(r, x, f)
	r.Events = slices.DeleteFunc(r.Events, isAdapters)
	for _, ops := range [][]ReportOp{r.Before, r.Ops, r.After} {
		for i, o := range ops {
			ops[i].Stopped = o.Failing && !o.Returned && f != nil && f.Kind == sched.Breached && !f.Fatal
		}
	}
	return r
}

// describeFailure returns the first line of f, and the others: further threads that wait, or the frames of a panic.
func describeFailure(f *sched.Failure) (first string, rest []string) {
	short := *f
	short.Waiting = f.Waiting[:min(len(f.Waiting), 1)]
	lines := strings.Split(short.Error(), "\n")
	for _, line := range lines[1:] {
		rest = append(rest, strings.TrimSpace(line))
	}
	for _, w := range f.Waiting[len(short.Waiting):] {
		rest = append(rest, w.Sentence()+".")
	}
	return lines[0], rest
}

// origins introduces the goroutines that start or take a step in x, or wait in its failure.
func origins(x *sched.Execution, events []sched.Event) (lines []string) {
	for t := range x.Threads() {
		steps := slices.ContainsFunc(events, func(e sched.Event) bool { return e.Thread == t || e.Object == threadName(t) })
		waits := x.Failure() != nil && slices.ContainsFunc(x.Failure().Waiting, func(w sched.Waiting) bool { return w.Thread == t })
		if origin := x.Origin(t); origin != "" && (steps || waits) {
			lines = append(lines, fmt.Sprintf("%s is %s.", threadName(t), origin))
		}
	}
	return lines
}

// sequential lists those steps of the setup or the end that were called.
func (c *client) sequential(s *script, steps []step, answers []follow.Answer) (ops []ReportOp) {
	for i := range steps {
		o := ReportOp{Text: s.text(&steps[i]), Called: true}
		if c.reached == &steps[i] && !c.returned {
			o.Failing = true
			return append(ops, o)
		}
		o.Answer, o.Returned = answers[i].Text(steps[i].Op), true
		if ops = append(ops, o); c.reached == &steps[i] {
			break
		}
	}
	return ops
}

// answerOf returns the answer of operation i, or what it waits for.
func (e *explorer) answerOf(x *sched.Execution, i int, op sched.Op) string {
	if op.Returned {
		return e.c.threads[i].Text(e.c.stepsOfThreads()[i].Op)
	}
	if f := x.Failure(); f != nil {
		for _, w := range f.Waiting {
			if w.Op == i {
				return w.String()
			}
		}
	}
	return ""
}
