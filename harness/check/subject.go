package check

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

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/inspect"
	"xidlab/internal/lifecycle"
	"xidlab/internal/outfile"
	"xidlab/variants"
)

// A subject runs the three checks on one variant: the conformance suite, recorded threads and the scale check.
//
// The checks of an engine behind an adapter print nothing until [subject.conclude]. If they have failed, that
// prints the gravest failure in the engine's own calls instead.
type subject struct {
	Config       // its Out is held for an engine
	variant      variants.Variant
	sessionsOnly bool
	lags         bool
	room         int      // for open transactions
	lacks, gaps  []string // optional interfaces, and what no check covers

	engine *engine // nil unless the variant is such an engine
	out    io.Writer
	held   bytes.Buffer

	suite    *coretest.Report // or nil
	unfit    bool             // the suite has shown that the other checks cannot run
	recorded *stress.Report
	scaled   scale.Result
	told     string // the first line of an engine's failure

	recordings  stress.Config
	failed      bool
	first       string // names the check that failed first
	failedAlone bool   // with one thread
	beyondLag   bool   // some failure is certainly no mere lag
	unexplained bool   // some failure has no finding, so the checks' own text must be printed
	findings    []finding
}

// newSubject must be called before any check, because New may block once a manager has.
func newSubject(cfg Config, v variants.Variant) *subject {
	s := &subject{Config: cfg, out: cfg.Out, variant: v, recorded: new(stress.Report)}
	m := v.New()
	defer lifecycle.Close(m)
	_, s.sessionsOnly = core.AsSessionsOnly(m)
	s.lags, s.room, s.lacks, s.gaps = core.HorizonLags(m), core.MaxOpen(m), coretest.Lacks(m), unchecked(m)
	if cfg.Trace != "" && s.sessionsOnly {
		s.gaps = append(s.gaps, "any savepoints and SSI of the trace")
	}
	if e := calllog.Of(m); e != nil {
		s.Out, s.engine = &s.held, &engine{name: v.Name, engine: e}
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

// conformance runs the suite.
func (s *subject) conformance(ctx context.Context) {
	open, logs := s.variant.New, new(atomic.Pointer[[]*calllog.Log]) // an interrupted check goes on
	if logs.Store(new([]*calllog.Log)); s.engine != nil {
		var calls atomic.Int64
		open = logged(open, func() int64 { return calls.Add(1) }, func(l *calllog.Log) {
			logs.Store(new(append(slices.Clip(*logs.Load()), l)))
		})
	}
	s.Progress(0, s.variant.Name+": conformance suite")
	r := coretest.RunBeforeRecording(ctx, open, Timeout)
	s.suite = r
	if s.unfit = len(r.Failures) > 0 && !r.Blocked && lifecycle.Ask(open, inspect.RefusesImports); s.unfit {
		r.Failures = slices.Insert(r.Failures, 0, coretest.Failure{Check: "RetainSnapshot", Text: inspect.NoImport})
		fmt.Fprintf(s.Out, "%s: %s\n", s.variant.Name, inspect.NoImport)
		return
	}
	writeSuite(s.Out, s.variant.Name, r)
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
		s.fail(finding{By: by}, *logs.Load(), blocked, r.Blocked)
	}
}

// keepSuite writes all failures of the suite to a file, if the config asks for that.
func (s *subject) keepSuite() error {
	if !s.KeepSuite || !s.failsSuite() {
		return nil
	}
	path := filepath.Join(s.Dir, strings.ReplaceAll(s.variant.Name, "/", "-")+"-conformance.txt")
	err := outfile.SuiteFailures.Create(path, func(w io.Writer) (err error) {
		for _, f := range s.suite.Failures {
			_, err = fmt.Fprintf(w, "FAIL %s\n%s\n\n", f.Check, f.Text)
		}
		return err
	})
	if err == nil {
		fmt.Fprintf(s.Out, "  %s has the failures\n\n", path)
		s.saved(path)
	}
	return err
}

// threads runs the recordings and the scale check. It returns why they have stopped early, and which file they could
// not write.
func (s *subject) threads(ctx context.Context, cfg stress.Config) (stopped, unwritten error) {
	cfg.Name, cfg.Manager, cfg.Budget = s.variant.Name, eitherSize(s.variant), s.Budget-s.scaleBudget()
	if cfg.Progress = s.Progress; s.Recordings != "" {
		cfg.Recorded = saveInto(s.Recordings)
	}
	stopped = s.checkRecordings(ctx, cfg)
	if v := s.recorded.Violation; v != nil {
		fmt.Fprintf(s.Out, "%v:\n", v.Cell)
		if unwritten = s.writeProof(baseName(v.Cell), v.Proof, v.History); unwritten == nil {
			s.saved(filepath.Join(s.Dir, baseName(v.Cell)) + ".history, .json and .html")
		}
	}
	if stopped == nil && s.ScaleWorkers > 0 {
		s.checkScale(ctx)
		stopped = ctx.Err()
	}
	return stopped, unwritten
}

// checkRecordings checks the calls of real threads.
func (s *subject) checkRecordings(ctx context.Context, cfg stress.Config) error {
	modes, lowered := fitModes(cfg.Modes, s.room, s.sessionsOnly)
	s.recordings, cfg.Modes = cfg, modes
	var latest *calllog.Log
	var horizons stress.Coverage // a history does not record those of a manager with only sessions
	if s.sessionsOnly {
		cfg.Manager = logged(cfg.Manager, nanoseconds(), func(l *calllog.Log) {
			horizons.Add(horizonCoverage(latest))
			latest = l
		})
	}
	rep, err := s.record(ctx, cfg)
	if s.recorded = rep; lowered {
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
		unreturned := ""
		if blocked(rep) {
			unreturned = v.Proof.Text
		}
		found := finding{By: fmt.Sprintf("real threads (%s, %v)", v.Load, v.Mode), Threads: true}
		noLag := v.Breach || len(v.Proof.Ops) > 0 // no history of a manager with only sessions has a horizon
		s.fail(found, logs, unreturned, noLag)
	}
	return err
}

// saved takes note of files that a check has written.
func (s *subject) saved(files string) {
	if s.engine != nil && s.Dir != "" {
		s.engine.Saved = append(s.engine.Saved, files)
	}
}

// fail takes note of a failed check, and looks for its cause in the logs of that check. blocked describes the calls
// that have not returned, or is "". noLag says that the check has certainly found more than a lag.
func (s *subject) fail(found finding, logs []*calllog.Log, blocked string, noLag bool) {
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
	if s.Failed != nil {
		var text strings.Builder
		s.first = cmp.Or(s.first, "fails "+found.By)
		s.Failed(s.variant.Name, cmp.Or(s.tell(&text, ""), s.first), text.String())
	}
}

// conclude follows the checks.
func (s *subject) conclude(ctx context.Context) {
	var advice string
	recorded := s.recordings.Manager != nil // a pass of the suite alone would prove too little
	if s.failed && s.sessionsOnly && !s.lags && !s.beyondLag && recorded && ctx.Err() == nil {
		advice = s.tryLag(ctx)
	}
	if s.told = s.tell(s.out, advice); s.failed && s.Failed != nil {
		s.Failed(s.variant.Name, cmp.Or(s.told, s.first), "")
	}
}

// tell writes what has been held back. It returns the first line of an engine's failure, or "".
func (s *subject) tell(w io.Writer, advice string) (failure string) {
	grave := slices.ContainsFunc(s.findings, func(f finding) bool { return !f.Failure.Promise.OnlyLag() })
	if s.engine != nil && s.failed && (grave || !s.unexplained) { // a lag must not lead beside a worse failure
		failure, advice = s.engine.Failure(w, slices.Clone(s.findings), advice), ""
	}
	if failure == "" || s.unexplained {
		_, _ = w.Write(s.held.Bytes()) // the command reports a failed write of its output
		writeAdvice(w, s.variant.Name, advice)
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
