package gatecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/render"
	"xidlab/harness/gate"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// gateError chooses the exit code of what went wrong.
func gateError(err error) error {
	var refused *gate.EnvironmentError
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return err
	case errors.As(err, &refused), errors.Is(err, build.ErrEnvironment):
		return exit.EnvironmentError(err)
	}
	return exit.UsageError(err)
}

// gate compares.
func (f *gateFlags) gate(ctx context.Context, inv *base.Invocation, o gate.Options, notes []string) (err error) {
	began := time.Now()
	if err := removeJUnit(f.junit); err != nil { // a killed run could not do it later
		return exit.EnvironmentError(err)
	}
	show := render.NewProgress(inv.Log)
	var old *gate.State
	// What is known so far is saved, and of use if old is.
	failed := func(err error) error {
		show.Clear()
		switch {
		case ctx.Err() == nil:
			return gateError(err)
		case old == nil:
			return exit.WithCode(exit.Interrupted, errors.New("interrupted before anything was measured"))
		}
		return exit.WithCode(exit.Interrupted, errors.New("interrupted: run the same command to resume"))
	}
	if old, o, err = f.resumable(ctx, o); err != nil {
		return failed(err)
	}
	show.Say("building both sides")
	o.KeepGoing, o.Budget = true, f.budget
	logged, measured := len(notes), false // the log has the first notes, and the table gets the others
	o.OnNote = func(text string) {
		if slices.Contains(notes, text) {
			return
		}
		if notes = append(notes, text); !measured || f.json {
			show.Clear()
			inv.Note(format.Line(text))
			logged++
		}
	}
	o.OnOutput = func(lines string) { show.Clear(); fmt.Fprint(inv.Log, lines) }
	e, err := gate.Open(ctx, o)
	if err != nil {
		return failed(err)
	}
	keep := false
	defer func() { err = exit.Join(err, gateError(e.Close(keep))) }()
	key, err := e.Key()
	if err != nil {
		return gateError(err)
	}
	note := func(format string, args ...any) { o.OnNote(fmt.Sprintf(format, args...)) }
	for _, text := range f.modelNotes(inv) {
		o.OnNote(text)
	}
	if e.Dirty > 0 {
		note("the comparison includes %s in the working tree", format.Plural(e.Dirty, "uncommitted change"))
	}
	if e.Unchanged {
		note("the working tree equals the base, %s, so both sides are the same; -base HEAD~1 tests the last commit", e.Commit[:12])
	}
	state := old
	switch {
	case old != nil && old.Key == key:
		show.Clear()
		fmt.Fprintf(inv.Log, "resuming an interrupted run after %v of measuring\n", old.Spent.Round(time.Second/10))
		if err := e.Calibrate(ctx, state); err != nil {
			keep = true
			return failed(err)
		}
	default:
		if old != nil {
			note("ignoring the interrupted run: its sources or settings were different")
		}
		old = nil
		show.Say("calibrating")
		if state, err = e.Start(ctx); err != nil {
			return failed(err)
		}
		state.Key = key
	}
	cfg := e.Config()
	cfg.Budget, cfg.Prepare = e.Left(), nil // a confirmation links only its own package
	if old != nil {
		cfg.Budget = max(cfg.Budget, old.Spent+time.Second)
		for _, b := range old.Subjects { // at least one more block
			if !b.Uncalibrated {
				cfg.Budget = max(cfg.Budget, old.Spent+b.Cost+time.Second)
			}
		}
	}
	cfg.Save = func(s *gate.State) error { return s.Save(e.StatePath()) }
	cfg.Progress = show.Gate
	err = inv.Gate(ctx, cfg, state)
	show.Clear()
	if err != nil {
		keep, old = true, state
		return failed(err)
	}
	measured = true
	r := e.Result(state)
	if r.Verdict == gate.Fail {
		show.Say("profiling")
	}
	if err := e.Explain(ctx, state, r, f.profiles); err != nil {
		keep, old = true, state
		return failed(err)
	}
	show.Clear()
	r.Took, r.Notes, r.Resumed = time.Since(began), notes, old != nil
	if err := cmp.Or(f.report(inv, r, logged), f.writeSamples(state)); err != nil {
		keep = true
		return exit.EnvironmentError(fmt.Errorf("%w; run the same command with a writable output to reuse the measurements", err))
	}
	if r.Verdict == gate.Error {
		return exit.UsageError(fmt.Errorf("%s; %s", r.Headline(), format.Line(r.Cause())))
	}
	return verdictError(r.Verdict, r.Headline())
}

// verdictError is the exit code of a verdict.
func verdictError(v gate.Verdict, line string) error {
	switch v {
	case gate.Pass:
		return nil
	case gate.Fail:
		return exit.WithCode(exit.Failed, errors.New(line))
	}
	return exit.WithCode(exit.Inconclusive, errors.New(line))
}

// resumable returns what an interrupted run has left, and o with its seed.
func (f *gateFlags) resumable(ctx context.Context, o gate.Options) (*gate.State, gate.Options, error) {
	if f.fresh {
		return nil, o, nil
	}
	file, err := gate.FindState(ctx, o.Dir)
	if err != nil {
		return nil, o, err
	}
	s, err := gate.LoadState(file)
	if err != nil || s == nil {
		return nil, o, err
	}
	if f.seeded && f.seed != s.Seed {
		return s, o, nil // it will be found out to be of another setting
	}
	o.Seed = s.Seed
	return s, o, nil
}

// testSelf runs the self-test.
func (f *gateFlags) testSelf(ctx context.Context, inv *base.Invocation, o gate.Options) (err error) {
	inv.GateReported = true // a self-test has no JUnit report or summary
	save, err := base.NewSaver(inv, f.save, evidence.KindSelfTest)
	if err != nil {
		return err
	}
	if done, err := f.summarise(inv, save); done || err != nil {
		return err
	}
	show := render.NewProgress(inv.Log)
	show.Say("building")
	o.OnNote = func(text string) { show.Clear(); inv.Note(format.Line(text)) }
	o.OnOutput = func(lines string) { show.Clear(); fmt.Fprint(inv.Log, lines) }
	e, err := gate.Open(ctx, o)
	if err != nil {
		show.Clear()
		return gateError(err)
	}
	defer func() { err = exit.Join(err, gateError(e.Close(false))) }()
	t := gate.SelfTest{
		Same: f.same, Slowed: f.slowed, Costs: f.costs, Slowdown: f.slow / 100, Budget: f.budget, File: f.out,
		Header: gate.Header{
			Xbench: build.Version(), Command: append([]string{"xbench"}, inv.Args...), Began: time.Now(),
			Machine: inv.ThisMachine().Fingerprint(),
		},
		Progress: func(done, total int, r *gate.Record) {
			show.Clear()
			fmt.Fprintf(inv.Log, "%*d of %d  %s\n", len(strconv.Itoa(total)), done, total, r)
		},
	}
	records, err := t.Run(ctx, e)
	show.Clear()
	rates := gate.Count(records)
	if len(records) > 0 {
		if err := rates.Write(inv.Out, t.Slowdown); err != nil {
			return exit.EnvironmentError(err)
		}
		if unsaved := f.saveSelfTest(inv, save, &t.Header, records); unsaved != nil {
			defer func() { err = exit.Join(err, unsaved) }()
		}
	}
	if err != nil {
		if ctx.Err() != nil {
			hint := ""
			if f.out != "" {
				hint = ": run the same command to resume"
			}
			return exit.WithCode(exit.Interrupted, fmt.Errorf("interrupted after %d runs%s", len(records), hint))
		}
		return gateError(err)
	}
	return selfTestError(rates)
}

// selfTestError is the exit code of a self-test.
func selfTestError(rates gate.Rates) error {
	switch v := rates.Verdict(); v {
	case gate.Fail:
		return verdictError(v, "the gate's error rates exceed their limits")
	case gate.Inconclusive:
		return verdictError(v, "most runs are inconclusive: this machine is too noisy, or the budget too small")
	}
	return nil
}
