package coretest

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/stack"
)

// A Report is the result of [Run]. Each check is counted once: as passed, failed,
// skipped, not run or a warning.
type Report struct {
	Passed   int
	Failures []Failure // the first failure of each failed check; a horizon that stays behind follows the others
	Skipped  []Skip
	NotRun   int  // checks not run because of an interruption or a blocked check
	Blocked  bool // the last failure is a blocked call or a timeout, and that check's goroutines are still running

	Warnings []Failure // weaknesses that the contract allows; see [core.MaxHorizonLag]
}

// A Skip is a check that needs capabilities which the manager lacks.
type Skip struct {
	Check string
	Lacks string // interfaces of package core, separated by commas; "a vacuum"; or, for a [core.Limiter], "room for ..."
}

// Lacks returns the optional interfaces that m does not implement, such as "core.Pinner".
// A [core.SessionsOnly] lacks "core.Manager".
func Lacks(m core.Manager) (names []string) {
	if _, only := core.AsSessionsOnly(m); only {
		return []string{"core.Manager"}
	}
	have := capabilitiesOf(m)
	for i, name := range capabilityNames {
		if !have.all(1 << i) {
			names = append(names, "core."+name)
		}
	}
	return names
}

// Run runs the suite outside a test, with the reduced random work of -short. It stops when
// ctx ends, or when one check takes longer than timeout. A check of many rounds has that time for each round. Run also
// stops after about six seconds in which a call and all goroutines of the manager are blocked. To see that, it uses
// the runtime's block profile.
func Run(ctx context.Context, newManager func() core.Manager, timeout time.Duration) *Report {
	return runFor(ctx, newManager, timeout, false)
}

// RunBeforeRecording is [Run] for a caller that records real threads afterwards, as xbench check does. A
// [core.SessionsOnly] then goes without the layer "Stress".
func RunBeforeRecording(ctx context.Context, newManager func() core.Manager, timeout time.Duration) *Report {
	return runFor(ctx, newManager, timeout, true)
}

func runFor(ctx context.Context, newManager func() core.Manager, timeout time.Duration, recordsLater bool) *Report {
	r := new(Report)
	var lags []Failure
	have, layers := suiteFor(newManager, recordsLater)
	for _, layer := range layers {
		for _, c := range layer.checks {
			switch name := layer.name + "/" + c.name; {
			case !have.all(c.needs):
				r.Skipped = append(r.Skipped, Skip{name, (c.needs &^ have).String()})
			case r.Blocked || ctx.Err() != nil:
				r.NotRun++
			default:
				var advanced atomic.Bool
				watched := c
				watched.run = func(t *trial) {
					t.endRound = func() { advanced.Store(true) }
					c.run(t)
				}
				check := func() outcome { return record(name, watched, newManager) }
				lags = append(lags, r.await(ctx, name, timeout, func() bool { return advanced.Swap(false) }, check)...)
			}
		}
	}
	at := len(r.Failures)
	if r.Blocked {
		at--
	}
	r.Failures = slices.Insert(r.Failures, at, lags...)
	return r
}

// await enters the outcome of a check. It returns the failure instead if that is only a lag.
func (r *Report) await(ctx context.Context, name string, timeout time.Duration, advances func() bool, check func() outcome) []Failure {
	var found outcome
	done := make(chan struct{})
	go func() {
		defer close(done)
		found = check()
	}()
	blocked := stack.Await(ctx, done, timeout, advances)
	switch {
	case blocked != "":
		r.Blocked = true
		r.Failures = append(r.Failures, Failure{Check: name, Text: blocked})
	case ctx.Err() != nil:
		r.NotRun++
	case found.onlyLags:
		return found.failures[:1]
	case len(found.failures) > 0:
		r.Failures = append(r.Failures, found.failures[0])
	case strings.HasPrefix(found.lacks, warningPrefix):
		r.Warnings = append(r.Warnings, Failure{Check: name, Text: found.lacks[len(warningPrefix):]})
	case found.lacks != "":
		r.Skipped = append(r.Skipped, Skip{name, found.lacks})
	default:
		r.Passed++
	}
	return nil
}
