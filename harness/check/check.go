package check

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/sched"
	"xidlab/variants"
)

const (
	// Timeout is how long one check may take before the manager counts as blocked.
	Timeout = time.Minute
	// StoreWorkers is the larger number of workers with which the store ranks the variants.
	StoreWorkers = 256
)

// A Config says what to check, and how much.
type Config struct {
	Variants []variants.Variant
	Suite    func(variants.Variant) bool // selects the variants that get the conformance suite; nil selects none
	Loads    []workload.Load             // nil stands for [Scripts], unless there is a trace
	Trace    string                      // a file, of which each recording replays one part; or ""

	Workers      []int  // of the recordings, ascending
	ScaleWorkers int    // 0 leaves the scale check out
	CPUs         []int  // workers are pinned to these; see Pinned
	Pinned       []bool // each is a mode of recording; nil stands for unpinned
	Pressure     []bool // likewise, whether the Go GC runs continuously; nil stands for calm
	Clocks       Clocks
	Seed         uint64

	Budget time.Duration // for each variant, without the suite
	Counts *Counts       // if set, it limits the work instead

	Output
	Recordings string // the folder that gets every recording, or ""
	KeepSuite  bool   // Dir also gets the failures of the suite
	// Failed, if set, is called whenever a variant fails a check, because a later check may crash the process. It
	// gets one line, and the text that Out still lacks.
	Failed   func(variant, line, unwritten string)
	Started  func()                          // is called once the config is accepted; or nil
	Progress func(done float64, what string) // or nil

	steps steps
}

// Counts limit the work whatever the speed of the machine.
type Counts struct {
	// Each load is recorded Rounds times in each mode, with Steps steps of each worker in a window. The workers take
	// turns at every call, so calls overlap on any machine.
	Rounds, Steps int
	Free          int // about so many further recordings let the workers run freely
	Commits       int // in each phase of the scale check
}

// An Output says where violations go. They are written as soon as they are found.
type Output struct {
	Out  io.Writer // gets their text
	Dir  string    // gets their files, unless it is ""
	Self string    // the shell command that starts xbench, for suggestions
}

// A Report is the result of [Run].
type Report struct {
	Verdict string // one line: PASS, FAIL or NO VERDICT, and what was not checked
	// Err is nil if the checks have passed or have not ended. It wraps [exit.ErrBroken] after a violation, and
	// otherwise says why they were vacuous.
	Err      error
	Table    string    // how much was recorded and judged; "" after a violation, which it would push off the screen
	Partial  bool      // the checks have not ended
	Outcomes []Outcome // of the variants, in the order of Evidence.Subjects
	Evidence *evidence.Check
}

// An Outcome is what a measurement must know about a checked variant.
type Outcome struct {
	Violation string   // or ""
	Load      string   // in which a recording has found it, or ""
	Blocked   bool     // a call has not returned
	Warnings  []string // weaknesses that the contract allows
}

// Run checks the variants, one after the other. Its error says why it has stopped early, or which file it could not
// write. It returns no report if the config is unusable.
//
// It changes GOMAXPROCS and the settings of the Go GC for the whole process while it runs.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	recording, err := cfg.recording()
	if err != nil {
		return nil, err
	}
	if err := cfg.checkKept(); err != nil {
		return nil, err
	}
	if cfg.Started != nil {
		cfg.Started()
	}
	var all []*subject
	for i, v := range cfg.Variants {
		all = append(all, newSubject(cfg.part(i), v))
	}
	var unwritten, stopped error
	for _, s := range all {
		if cfg.Suite != nil && cfg.Suite(s.variant) {
			s.conformance(ctx)
			unwritten = exit.Join(unwritten, s.keepSuite())
		}
	}
	defer sched.Perturb(cfg.Seed)() // only a sim build has this effect

	began, reached := time.Now(), 0
	for _, s := range all {
		if stopped != nil && !anySuite(all) { // a failure in the suite is reported even so
			break
		}
		if reached++; stopped == nil && !s.unfit && (s.suite == nil || !s.suite.Blocked) {
			var unsaved error
			stopped, unsaved = s.threads(ctx, recording)
			unwritten = exit.Join(unwritten, unsaved)
		}
		s.conclude(ctx)
	}
	if stopped != nil && !errors.Is(stopped, context.Canceled) {
		stopped = exit.EnvironmentError(stopped)
	}
	checked := all[:reached]
	r := &Report{Partial: stopped != nil, Evidence: cfg.evidence(recording, checked, time.Since(began))}
	if r.Err = brokenBy(checked); r.Err == nil {
		r.Table = table(recording.Clocks, checked)
	}
	if stopped == nil {
		r.Err = exit.Join(r.Err, idleOn(checked))
	}
	r.Verdict = verdict(all, cfg.gaps(), racesFound(), cmp.Or(brokenBy(checked), stopped, r.Err))
	for _, s := range checked {
		r.Outcomes = append(r.Outcomes, s.outcome())
	}
	return r, exit.Join(stopped, unwritten)
}

// part returns the config of the i'th variant, whose progress is a part of the whole.
func (c Config) part(i int) Config {
	whole, n := c.Progress, float64(len(c.Variants))
	c.Progress = func(done float64, what string) {
		if whole != nil {
			whole((float64(i)+done)/n, what)
		}
	}
	return c
}
