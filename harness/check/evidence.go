package check

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"xidlab/harness/check/internal/recorder"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/evidence"
)

// evidence returns what was recorded and judged.
func (c *Config) evidence(recording stress.Config, checked []*subject, took time.Duration) *evidence.Check {
	e := &evidence.Check{
		Seed: c.Seed, BudgetSeconds: (c.Budget * time.Duration(len(c.Variants))).Round(time.Microsecond).Seconds(),
		WallSeconds: took.Seconds(), BytesPerOp: recorder.BytesPerOp, BytesPerXid: recorder.BytesPerXid,
	}
	for _, l := range recording.Loads {
		e.Workloads = append(e.Workloads, l.Name())
	}
	for _, m := range recording.Modes {
		e.Modes = append(e.Modes, m.String())
	}
	for _, c := range recording.Clocks {
		e.Clocks = append(e.Clocks, evidence.Clock{Name: c.Name(), WideningNanoseconds: c.Widening()})
	}
	for _, s := range checked {
		e.Subjects = append(e.Subjects, s.checked())
	}
	return e
}

func (s *subject) checked() evidence.Checked {
	r, name := s.recorded, s.variant.Name
	c := evidence.Checked{
		Subject: name, Recordings: r.Cells, Operations: r.Ops, Answers: r.Answers, Overlapped: r.Overlapped,
		Snapshots: r.MetFinish, Horizons: r.MetGuard, Raced: r.Raced, Refused: r.Refused, TooOld: r.TooOld,
		Outlasted: r.Outlasted, Undecided: r.Undecided, RecordingSeconds: r.Recording.Seconds(),
		JudgingSeconds: r.Judging.Seconds(), MemoryBytes: r.Memory, Left: r.Left, Idle: r.Idle(), Notes: r.Notes,
		Lacks: s.lacks, Workers: s.scaled.Workers, Readers: s.scaled.Readers, ReaderAge: s.scaled.Age,
		Ages: s.scaled.Ages,
	}
	if s.scaled.Warning != "" {
		c.Notes = append(c.Notes, name+": "+s.scaled.Warning)
	}
	if suite := s.suite; suite != nil {
		c.Conformance = &evidence.Conformance{Passed: suite.Passed, Failed: len(suite.Failures)}
		for _, skip := range suite.Skipped {
			c.Conformance.Skipped = append(c.Conformance.Skipped, fmt.Sprintf("%s (needs %s)", skip.Check, skip.Lacks))
		}
		for _, warning := range suite.Warnings {
			c.Conformance.Warnings = append(c.Conformance.Warnings, warning.Check+": "+warning.Text)
		}
	}
	switch cause, _, _ := strings.Cut(s.scaled.Violation, "\n"); {
	case s.failsSuite():
		c.Violation, c.In = s.suite.Failures[0].Check, "the conformance suite"
	case r.Violation != nil:
		c.Violation, c.In = r.Violation.Proof.Text, r.Violation.Cell.String()
	case cause != "":
		c.Violation, c.In = cause, "the scale check"
	}
	c.Violation = cmp.Or(s.told, c.Violation)
	return c
}

// reach describes the sizes that every variant has reached.
func reach(all []*subject) string {
	var checks []evidence.Checked
	for _, s := range all {
		checks = append(checks, s.checked())
	}
	return evidence.Reach(checks)
}
