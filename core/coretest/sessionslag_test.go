package coretest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/internal/test/enginetest"
)

// A retaining engine keeps the last revisions.
type retaining struct {
	keeps, latest   uint64
	declares, wrong bool // it has HorizonLags; it ignores its readers
	readers         []uint64
	flush           time.Duration
	mu              *sync.Mutex
}

func (e retaining) open() core.Manager {
	e.mu = new(sync.Mutex)
	return core.SessionsOnly{Design: timestamp.Adapt(&e)}
}

func (e *retaining) HorizonLags() bool { return e.declares }
func (e *retaining) MaxOpen() int      { return 4 }

func (e *retaining) lock() (unlock func()) { e.mu.Lock(); return e.mu.Unlock }

func (e *retaining) Commit(apply func(uint64)) {
	time.Sleep(e.flush)
	defer e.lock()()
	e.latest++
	apply(e.latest)
}

func (e *retaining) StartRead() uint64 {
	defer e.lock()()
	e.readers = append(e.readers, e.latest)
	return e.latest
}

func (e *retaining) EndRead(ts uint64) {
	defer e.lock()()
	i := slices.Index(e.readers, ts)
	e.readers = slices.Delete(e.readers, i, i+1)
}

func (e *retaining) Discardable() uint64 {
	defer e.lock()()
	low := max(e.latest, e.keeps) - e.keeps
	if len(e.readers) > 0 && !e.wrong {
		return min(low, e.readers[0])
	}
	return low
}

//ci:skip race -- It runs one goroutine at a time.
func TestDeclaredLagOfAnEngineIsAWarning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		engine           retaining
		warning, failure string
	}{
		{retaining{keeps: 100_000, declares: true},
			"only read (further commits with a reader until it caught up: 100000)", ""},
		{retaining{keeps: 2 * mostFurther, declares: true}, "", "nor after 10s with 1049576 further commits"},
		{retaining{keeps: 3}, "", "has not passed the mark"},
	} {
		synctest.Test(t, func(t *testing.T) {
			found := record("", check{run: func(t *trial) {
				m := newMarkTrial(t, t.m, 1)
				m.transact(m.clients[0])
				m.await(m.rows.HighestMark(), readersOnly)
				m.end()
			}}, c.engine.open)
			if !strings.HasSuffix(found.lacks, c.warning) || (len(found.failures) > 0) != (c.failure != "") ||
				!strings.Contains(fmt.Sprint(found.failures), c.failure) {
				t.Errorf("%+v: %+v", c.engine, found)
			}
		})
	}
}

func TestSlowCommitsLeaveALongLagUndecided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, slow := time.Now(), retaining{keeps: 100_000, declares: true, flush: 10 * time.Millisecond}
		found := record("", sessionsOnlyLayers[0].checks[4], slow.open)
		if !strings.Contains(found.lacks, "may not have tested it") || time.Since(began) > 15*time.Second {
			t.Errorf("%+v after %v", found, time.Since(began))
		}
	})
}

func TestDeclaredLagExcusesNoLeak(t *testing.T) {
	t.Parallel()
	for _, bug := range []enginetest.Bug{"", enginetest.AbortStays, enginetest.SharedXminStays} {
		synctest.Test(t, func(t *testing.T) {
			e := enginetest.Xids{Bug: bug, Lags: true, Flush: furtherTime / core.MaxHorizonLag}
			found := record("", sessionsOnlyLayers[0].checks[4], e.New)
			if strings.Contains(fmt.Sprint(found.failures), "has not passed the mark") != (bug != "") {
				t.Errorf("%q: %+v", bug, found)
			}
		})
	}
}

func TestEngineWithFewTransactionsPasses(t *testing.T) {
	r := Run(t.Context(), retaining{}.open, time.Hour)
	if r.Passed+len(r.Warnings) != 4+len(sessionStress.checks) || len(r.Failures) > 0 {
		t.Errorf("%+v", r)
	}
}

func TestSafetyBugComesBeforeLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := RunBeforeRecording(t.Context(), retaining{keeps: 1000, wrong: true}.open, time.Hour)
		if len(r.Failures) != 4 || !strings.Contains(r.Failures[0].Text, "too high") {
			t.Errorf("%+v", r)
		}
	})
}
