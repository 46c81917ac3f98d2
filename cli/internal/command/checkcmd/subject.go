package checkcmd

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/render"
	"xidlab/cli/internal/scale"
	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/lifecycle"
	"xidlab/internal/recorder"
	"xidlab/variants"
)

// A Subject runs the three checks on one variant: the conformance suite, recorded threads and the scale check.
//
// The checks of an engine behind an adapter print nothing until [Subject.Conclude]. If they have failed, that
// prints the gravest failure in the engine's own calls instead.
type Subject struct {
	*base.Invocation // its Out is held for an engine
	variant          variants.Variant
	sessionsOnly     bool
	lags             bool
	room             int // for open transactions

	Unfit bool // the conformance suite has shown that the other checks cannot run

	engine *render.Engine // nil unless the variant is such an engine
	out    io.Writer
	held   bytes.Buffer

	cfg         stress.Config // of the recordings
	workers     int           // of the scale check, or 0
	scaling     time.Duration
	failed      bool
	first       string // names the check that failed first
	failedAlone bool   // with one thread
	beyondLag   bool   // some failure is certainly no mere lag
	unexplained bool   // some failure has no finding, so the checks' own text must be printed
	findings    []render.Finding
}

// NewSubject must be called before any check, because New may block once a manager has.
func NewSubject(inv *base.Invocation, v variants.Variant) *Subject {
	s := &Subject{Invocation: inv, out: inv.Out, variant: v}
	m := v.New()
	defer lifecycle.Close(m)
	_, s.sessionsOnly = core.AsSessionsOnly(m)
	s.lags, s.room = core.HorizonLags(m), core.MaxOpen(m)
	if e := calllog.Of(m); e != nil {
		quiet := *inv
		quiet.Out = &s.held
		s.Invocation, s.engine = &quiet, render.NewEngine(v.Name, e)
	}
	return s
}

// logged returns a constructor whose managers have a log, which it passes to opened.
func logged(open func() core.Manager, now func() int64, opened func(*calllog.Log)) func() core.Manager {
	return func() core.Manager {
		only, _ := core.AsSessionsOnly(open())
		log := calllog.New(only, now)
		opened(log)
		return core.SessionsOnly{Design: log}
	}
}

// Conformance runs the suite on a user's variant, and otherwise returns nil; go test runs it on the built-in ones.
func (s *Subject) Conformance(ctx context.Context) *coretest.Report {
	if base.BuiltIn(s.variant) || !base.HasVariant(s.Variants, s.variant.Name) { // or a mutant
		return nil
	}
	return s.conformance(ctx)
}

func (s *Subject) conformance(ctx context.Context) *coretest.Report {
	open, logs := s.variant.New, new(atomic.Pointer[[]*calllog.Log]) // an interrupted check goes on
	if logs.Store(new([]*calllog.Log)); s.engine != nil {
		var calls atomic.Int64
		open = logged(open, func() int64 { return calls.Add(1) }, func(l *calllog.Log) {
			logs.Store(new(append(slices.Clip(*logs.Load()), l)))
		})
	}
	show := render.NewProgress(s.Log)
	show.Say(s.variant.Name + ": conformance suite")
	r := coretest.Run(recorder.Later(ctx), open, ConformanceTimeout)
	show.Clear()
	if s.Unfit = len(r.Failures) > 0 && !r.Blocked && lifecycle.Ask(open, base.RefusesImports); s.Unfit {
		r.Failures = slices.Insert(r.Failures, 0, coretest.Failure{Check: "RetainSnapshot", Text: base.NoImport})
		fmt.Fprintf(s.Out, "%s: %s\n", s.variant.Name, base.NoImport)
		return r
	}
	render.Conformance(s.Out, s.variant.Name, r)
	if s.engine != nil {
		for _, w := range r.Warnings {
			s.engine.Warnings = append(s.engine.Warnings, w.Text)
		}
	}
	if n := len(r.Failures); n > 0 {
		s.failedAlone = true
		blocked := ""
		if r.Blocked {
			blocked = r.Failures[n-1].Text
		}
		ran := n + r.Passed + len(r.Warnings)
		by := fmt.Sprintf("the conformance suite, with one thread (%d of %d checks failed)", n, ran)
		s.fail(render.Finding{By: by}, *logs.Load(), blocked, r.Blocked)
	}
	return r
}

// Record checks the calls of real threads.
func (s *Subject) Record(ctx context.Context, cfg stress.Config) (*stress.Report, error) {
	modes, lowered := fitModes(cfg.Modes, s.room, s.sessionsOnly)
	s.cfg, cfg.Modes = cfg, modes
	var latest *calllog.Log
	var horizons stress.Coverage // a history does not record those of a manager with only sessions
	if s.sessionsOnly {
		cfg.Manager = logged(cfg.Manager, nanoseconds(), func(l *calllog.Log) {
			horizons.Add(horizonCoverage(latest))
			latest = l
		})
	}
	rep, err := s.Stress(ctx, cfg)
	if lowered {
		rep.Notes = append(rep.Notes,
			fmt.Sprintf("%s runs with at most %d workers, because of its MaxOpen", cfg.Name, s.room))
	}
	rep.Coverage.Add(horizons)
	rep.Coverage.Add(horizonCoverage(latest))
	if v := rep.Violation; v != nil {
		var logs []*calllog.Log
		if latest != nil {
			logs = append(logs, latest)
		}
		blocked := ""
		if Blocked(rep) {
			blocked = v.Proof.Text
		}
		found := render.Finding{By: fmt.Sprintf("real threads (%s, %v)", v.Load, v.Mode), Threads: true}
		noLag := v.Breach || len(v.Proof.Ops) > 0 // no history of a manager with only sessions has a horizon
		s.fail(found, logs, blocked, noLag)
	}
	return rep, err
}

// WriteViolation shows the violation of a recording, and writes both to dir.
func (s *Subject) WriteViolation(dir string, rep *stress.Report) error {
	v := rep.Violation
	fmt.Fprintf(s.Out, "%v:\n", v.Cell)
	err := writeProof(s.Invocation, dir, baseName(v.Cell), v.Proof, v.History)
	if err == nil {
		s.Saved(filepath.Join(dir, baseName(v.Cell)) + ".history, .json and .html")
	}
	return err
}

// Saved takes note of files that a check has written.
func (s *Subject) Saved(files string) {
	if s.engine != nil {
		s.engine.Saved = append(s.engine.Saved, files)
	}
}

// Scale runs the scale check after the histories, and prints its violation. It also runs briefly after a violation
// in those, because that may be a mere lag which hides a worse bug. It does not run after a blocked call.
func (s *Subject) Scale(ctx context.Context, workers int, budget time.Duration, after *stress.Report) scale.Result {
	s.workers, s.scaling = workers, budget
	r := runScale(ctx, s.Invocation, s.variant, workers, budget, after)
	if r.Failure != nil {
		calls := slices.SortedFunc(slices.Values(r.Failure.Calls), func(a, b calllog.Call) int {
			return cmp.Compare(a.Called, b.Called)
		})
		s.fail(render.Finding{By: "the scale check " + r.Where, Failure: r.Failure, Calls: calls}, nil, "", false)
	}
	return r
}

// fail takes note of a failed check, and looks for its cause in the logs of that check. blocked describes the calls
// that have not returned, or is "". noLag says that the check has certainly found more than a lag.
func (s *Subject) fail(found render.Finding, logs []*calllog.Log, blocked string, noLag bool) {
	consider := func(f *calllog.Failure, calls []calllog.Call) {
		if f != nil && (found.Failure == nil || calllog.Compare(f, found.Failure) < 0) {
			found.Failure, found.Calls = f, calls
		}
	}
	if s.engine != nil {
		for _, log := range logs {
			calls := log.Calls()
			consider(calllog.Of(core.SessionsOnly{Design: log}).Explain(calls, s.lags), calls)
			consider(log.Panicked(), calls)
		}
		for _, log := range logs {
			if blocked != "" && log.Running() {
				consider(&calllog.Failure{Promise: calllog.Returns, Text: blocked}, log.Calls())
			}
		}
	}
	lag := found.Failure != nil && found.Failure.Promise.OnlyLag()
	s.failed, s.beyondLag = true, s.beyondLag || noLag || found.Failure != nil && !lag
	if found.Failure == nil || lag && noLag {
		s.unexplained = true
	} else {
		s.findings = append(s.findings, found)
	}
	if s.out != io.Discard { // a later check may crash the process
		var text strings.Builder
		s.first = cmp.Or(s.first, "fails "+found.By)
		base.NoteFailure(s.variant.Name, cmp.Or(s.tell(&text, ""), s.first), text.String())
	}
}

// Conclude follows the checks. It returns the first line of an engine's failure, or "".
func (s *Subject) Conclude(ctx context.Context) (failure string) {
	var advice string
	recorded := s.cfg.Manager != nil // a pass of the suite alone would prove too little
	if s.failed && s.sessionsOnly && !s.lags && !s.beyondLag && recorded && ctx.Err() == nil {
		advice = s.tryLag(ctx)
	}
	if failure = s.tell(s.out, advice); s.failed {
		base.NoteFailure(s.variant.Name, cmp.Or(failure, s.first), "")
	}
	return failure
}

// tell writes what has been held back. It returns the first line of an engine's failure, or "".
func (s *Subject) tell(w io.Writer, advice string) (failure string) {
	grave := slices.ContainsFunc(s.findings, func(f render.Finding) bool { return !f.Failure.Promise.OnlyLag() })
	if s.engine != nil && s.failed && (grave || !s.unexplained) { // a lag must not lead beside a worse failure
		failure, advice = s.engine.Failure(w, slices.Clone(s.findings), advice), ""
	}
	if failure == "" || s.unexplained {
		_, _ = w.Write(s.held.Bytes()) // the command reports a failed write of its output
		render.Advice(w, s.variant.Name, advice)
	}
	return failure
}

// nanoseconds returns a clock for the log of a recording. Outside Linux, many calls can fall into one tick of the
// system's clock, and would lose their order. There the threads share a counter too.
func nanoseconds() func() int64 {
	began := time.Now()
	now := func() int64 { return 1 + int64(time.Since(began)) }
	if runtime.GOOS == "linux" {
		return now
	}
	return withoutTies(now)
}

// withoutTies returns a clock that follows now, and whose readings all differ.
func withoutTies(now func() int64) func() int64 {
	var latest atomic.Int64
	return func() int64 {
		if old, t := latest.Load(), now(); old < t && latest.CompareAndSwap(old, t) {
			return t
		}
		return latest.Add(1)
	}
}

// horizonCoverage counts what stress.Coverage counts of the horizons in a history. log may be nil.
func horizonCoverage(log *calllog.Log) (c stress.Coverage) {
	if log != nil {
		c.MetGuard, c.Outlasted = calllog.Horizons(log.Calls())
	}
	return c
}
