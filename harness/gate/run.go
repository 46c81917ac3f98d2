package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/harness/gate/internal/experiment"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// A Report is the result of [Run].
type Report struct {
	headline string // the verdict, and how many benchmarks have which
}

// Run compares the working tree with the base, and writes the reports. It resumes an interrupted run of the same
// sources and settings. Its error has the exit code of any verdict but PASS. It returns no report if it has ended
// without a verdict; see [Withdraw].
func Run(ctx context.Context, c Config) (_ *Report, err error) {
	o, notes, err := c.options(ctx)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	if err := removeJUnit(c.JUnit); err != nil { // a killed run could not do it later
		return nil, exit.EnvironmentError(err)
	}
	old, err := c.resumable(ctx, o)
	if err != nil {
		return nil, stopped(ctx, err, false)
	}
	c.Stage("building both sides")
	o.Budget = c.Budget
	logged, measured := len(notes), false // the log has the first notes, and the table gets the others
	o.OnNote = func(text string) {
		if slices.Contains(notes, text) {
			return
		}
		if notes = append(notes, text); !measured || c.JSON {
			c.note(text)
			logged++
		}
	}
	e, err := experiment.Open(ctx, *o)
	if err != nil {
		return nil, stopped(ctx, err, old != nil)
	}
	keep := false // the saved state is of use to the next run
	defer func() { err = exit.Join(err, coded(e.Close(keep))) }()
	key, err := e.Key()
	if err != nil {
		return nil, coded(err)
	}
	for _, text := range append(c.modelNotes(), treeNotes(e)...) {
		o.OnNote(text)
	}
	state, resumed := old, old != nil && old.Key == key
	if keep = resumed; resumed {
		fmt.Fprintf(c.Log, "resuming an interrupted run after %v of measuring\n", old.Spent.Round(time.Second/10))
		err = e.Calibrate(ctx, state)
	} else {
		if old != nil {
			o.OnNote("ignoring the interrupted run: its sources or settings were different")
		}
		c.Stage("calibrating")
		state, err = e.Start(ctx)
	}
	if err != nil {
		return nil, stopped(ctx, err, keep)
	}
	state.Key, keep = key, true
	if err := c.measure(ctx, e, state, resumed); err != nil {
		return nil, stopped(ctx, err, true)
	}
	measured = true
	r := e.Result(state)
	if r.Verdict == experiment.Fail {
		c.Stage("profiling")
	}
	if err := e.Explain(ctx, state, r, c.Profiles); err != nil {
		return nil, stopped(ctx, err, true)
	}
	r.Took, r.Notes, r.Resumed = time.Since(began), notes, resumed
	report := &Report{r.Headline()}
	if err := cmp.Or(c.report(r, logged), c.writeSamples(state)); err != nil {
		return report, exit.EnvironmentError(fmt.Errorf("%w; run the same command with a writable output to reuse the measurements", err))
	}
	if keep = false; r.Verdict == experiment.Error {
		return report, exit.UsageError(fmt.Errorf("%s; %s", report.headline, format.Line(r.Cause())))
	}
	return report, verdictError(r.Verdict, report.headline)
}

// resumable returns what an interrupted run has left, and gives o its seed unless the config has one.
func (c *Config) resumable(ctx context.Context, o *experiment.Options) (*experiment.State, error) {
	if c.Fresh {
		return nil, nil
	}
	file, err := experiment.FindState(ctx, o.Dir)
	if err != nil {
		return nil, err
	}
	s, err := experiment.LoadState(file)
	if s != nil && c.Seed == nil {
		o.Seed = s.Seed
	}
	return s, err
}

func treeNotes(e *experiment.Experiment) (notes []string) {
	if e.Dirty > 0 {
		notes = append(notes, "the comparison includes "+format.Plural(e.Dirty, "uncommitted change")+" in the working tree")
	}
	if e.Unchanged {
		notes = append(notes, "the working tree equals the base, "+e.Commit[:12]+
			", so both sides are the same; -base HEAD~1 tests the last commit")
	}
	return notes
}

// measure adds blocks to the state until the budget ends. A resumed run gets at least one more block.
func (c *Config) measure(ctx context.Context, e *experiment.Experiment, s *experiment.State, resumed bool) error {
	cfg := e.Config()
	if cfg.Budget = e.Left(); resumed {
		cfg.Budget = max(cfg.Budget, s.Spent+time.Second)
		for _, b := range s.Subjects {
			if !b.Uncalibrated {
				cfg.Budget = max(cfg.Budget, s.Spent+b.Cost+time.Second)
			}
		}
	}
	cfg.Save = func(s *experiment.State) error { return s.Save(e.StatePath()) }
	cfg.Progress = func(at experiment.Progress) {
		if at.Report.Verdict != experiment.Undecided {
			c.Progress(fmt.Sprintf("%3d of %d  %v", at.Decided, at.Total, at.Report), true)
		} else {
			c.Progress(fmt.Sprintf("%d of %d decided, %v left  %v", at.Decided, at.Total, at.Left.Round(time.Second), at.Report), false)
		}
	}
	if c.Pace != nil {
		sample, now := cfg.Slice, time.Time{}
		cfg.Now = func() time.Time { return now }
		cfg.Slice = func(ctx context.Context, b *experiment.Subject, side experiment.Side, layout uint64) (experiment.Slice, error) {
			now = now.Add(c.Pace())
			return sample(ctx, b, side, layout)
		}
	}
	return experiment.Run(ctx, cfg, s)
}

// stopped returns the error of a run that has no verdict.
func stopped(ctx context.Context, err error, saved bool) error {
	switch {
	case ctx.Err() == nil:
		return coded(err)
	case saved:
		return exit.WithCode(exit.Interrupted, errors.New("interrupted: run the same command to resume"))
	}
	return exit.WithCode(exit.Interrupted, errors.New("interrupted before anything was measured"))
}

// coded chooses the exit code of what went wrong.
func coded(err error) error {
	switch _, refused := errors.AsType[*host.Error](err); {
	case err == nil, errors.Is(err, context.Canceled):
		return err
	case refused, errors.Is(err, build.ErrEnvironment):
		return exit.EnvironmentError(err)
	}
	return exit.UsageError(err)
}

// verdictError is the exit code of a verdict.
func verdictError(v experiment.Verdict, line string) error {
	switch v {
	case experiment.Pass:
		return nil
	case experiment.Fail:
		return exit.WithCode(exit.Failed, errors.New(line))
	}
	return exit.WithCode(exit.Inconclusive, errors.New(line))
}
