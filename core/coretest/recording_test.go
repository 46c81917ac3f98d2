package coretest

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/core/xids"
	"xidlab/example/starter"
	"xidlab/harness/check/script"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/spectest"
	"xidlab/variants/rwmutex"
)

// failuresOf runs a check on one processor, where a manager that yields inside a call always lets another thread in.
func failuresOf(c check, open func() core.Manager) []Failure {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	return record(c.name, c, open).failures
}

// A clairvoyant engine sees every transaction.
type clairvoyant struct{ *starter.Engine }

func (clairvoyant) Sees(starter.Snapshot, uint64) bool { return true }

func newClairvoyant() core.Manager {
	return core.SessionsOnly{Design: xids.Adapt(clairvoyant{starter.New()})}
}

// The fake clock keeps a busy machine from shortening a check.
func TestSessionStressFindsRaces(t *testing.T) { synctest.Test(t, sessionStressFindsRaces) }

func sessionStressFindsRaces(t *testing.T) {
	valid, horizon, free := sessionStress.checks[0], sessionStress.checks[1], sessionStress.checks[2]
	for _, c := range []struct {
		check check
		open  func() core.Manager
		want  string
	}{
		{valid, enginetest.Options{Bug: enginetest.EarlyPublication}.New, "xbench explore name the calls"},
		{valid, enginetest.Xids{Bug: enginetest.LateActive}.New, "xbench explore name the calls"},
		{horizon, enginetest.Options{Bug: enginetest.LateRegistration}.New, "found: Horizon returned"},
		{horizon, enginetest.Options{Bug: enginetest.LateRegistration, OneWriter: true}.New, "found: Horizon returned"},
		{horizon, enginetest.Xids{Bug: enginetest.LateXmin}.New, "found: Horizon returned"},
		{horizon, enginetest.Options{Bug: enginetest.LostRelease}.New, "after the threads"},
		{free, enginetest.Xids{Bug: enginetest.OldestActive}.New, "found: Horizon returned"},
		{free, newClairvoyant, "which the thread began after it"},
		{free, enginetest.Xids{Bug: enginetest.ShowsAborts, KeepsAborts: true}.New, "a new guard includes"},
		{free, enginetest.Xids{Bug: enginetest.IdleZero}.New, "after the threads"},
	} {
		var found []Failure
		for try := 0; try < 10 && len(found) == 0; try++ { // the scheduler is not quite deterministic
			found = failuresOf(c.check, c.open)
		}
		if len(found) != 1 || !strings.Contains(found[0].Text, c.want) {
			t.Errorf("%s: got %v, want one failure with %q", c.check.name, found, c.want)
		}
	}
}

// Only a caller that records threads itself goes without the layer.
func TestSessionsOnlyGetThreads(t *testing.T) {
	open := enginetest.Xids{Bug: enginetest.LateActive}.New
	var failed []string
	synctest.Test(t, func(*testing.T) {
		for f := range Check(open) {
			failed = append(failed, f.Check)
		}
	})
	if len(failed) == 0 || !strings.HasPrefix(failed[0], "Stress/") {
		t.Errorf("the failed checks are %q, want only some of Stress", failed)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	all, fewer := Run(ended, open, time.Hour).NotRun, RunBeforeRecording(ended, open, time.Hour).NotRun
	if all-fewer != len(sessionStress.checks) {
		t.Errorf("Run has %d checks, and %d before a recording", all, fewer)
	}
	plain := func() core.Manager { return rwmutex.New() }
	if Run(ended, plain, time.Hour).NotRun != RunBeforeRecording(ended, plain, time.Hour).NotRun {
		t.Error("a later recording takes checks from a manager with plain calls")
	}
}

func TestOneProcessorIsAWarning(t *testing.T) {
	for procs, want := range map[int]bool{1: true, 2: false} {
		was := runtime.GOMAXPROCS(procs)
		var got outcome
		synctest.Test(t, func(*testing.T) { got = record("", sessionStress.checks[2], enginetest.Xids{}.New) })
		runtime.GOMAXPROCS(was)
		if len(got.failures) > 0 || strings.HasPrefix(got.lacks, warningPrefix) != want {
			t.Errorf("GOMAXPROCS=%d: %+v", procs, got)
		}
	}
}

// A meeting manager makes two calls of Status wait for each other.
type meeting struct {
	core.Manager
	place chan struct{}
}

func (m meeting) Status(x core.Xid) core.Status {
	select {
	case m.place <- struct{}{}:
	case <-m.place:
	}
	return m.Manager.Status(x)
}

func TestRoundsDoubleOnlyWithoutOverlap(t *testing.T) {
	open := func() core.Manager { return meeting{newLockedSpec(), make(chan struct{})} }
	rounds := 0
	failuresOf(check{run: racing(script.All()[0], 2, 1, func(_ *trial, w *script.Worker) {
		if w.Status(1); w.Number() == 0 {
			rounds++
		}
	})}, open)
	overlapping := rounds
	failuresOf(check{run: racing(script.All()[0], 1, 1, func(_ *trial, w *script.Worker) {
		rounds++
		w.PeekNext()
		w.PeekNext()
	})}, open)
	if alone := rounds - overlapping; overlapping != 16 || alone != 32 {
		t.Errorf("%d rounds with overlap and %d without, want 16 and 32", overlapping, alone)
	}
}

func TestSlowCommitsShortenTheSessionStress(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // one processor has its own warning
	for _, c := range sessionStress.checks {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			found := record(c.name, c, enginetest.Xids{Flush: 10 * time.Millisecond}.New)
			if took := time.Since(began); len(found.failures) > 0 || took < sessionTime || took > 2*sessionTime {
				t.Errorf("%s: %v after %v", c.name, found.failures, took)
			}
			if !strings.HasPrefix(found.lacks, warningPrefix+"the threads stopped") {
				t.Errorf("%s: a shortened check ends with %q", c.name, found.lacks)
			}
		})
	}
}

// The threads of each check must fit into the least limit with which that check is not skipped.
func TestStressKeepsTheLimit(t *testing.T) {
	for _, limit := range []int{2 * perThread, 3 * perThread} {
		for _, c := range stresses {
			for _, f := range failuresOf(c, func() core.Manager {
				closed := new(atomic.Int64)
				return &spectest.Engine{Full: rwmutex.New(), Period: 1, Sessions: limit, Declared: true, Closed: closed}
			}) {
				t.Errorf("limit %d: %v", limit, f)
			}
		}
	}
}

// An outdating manager's unguarded snapshots are too old at once, as they can be if their thread is descheduled.
type outdating struct {
	*rwmutex.Manager
	collapses bool
	err       error
}

type outdatedView struct {
	core.View
	err error
}

func (m outdating) Collapses() bool { return m.collapses }

func (m outdating) Snapshot(self core.Xid) core.Snapshot {
	view, owner, _, high, at := m.Manager.Snapshot(self).Parts()
	return core.NewSnapshot(outdatedView{view, m.err}, owner, 1, high, at)
}

func (v outdatedView) Lookup(core.Xid, uint64) (bool, error) { return false, v.err }

func TestUniqueKeysAcceptsOnlyCompaction(t *testing.T) {
	compacting := func() core.Manager { return outdating{rwmutex.New(), true, core.ErrTooOld} }
	if found := failuresOf(check{run: uniqueKeys}, compacting); len(found) > 0 {
		t.Errorf("a manager that compacts fails: %v", found)
	}
	for _, m := range []outdating{{rwmutex.New(), false, core.ErrTooOld}, {rwmutex.New(), true, core.ErrForeign}} {
		x := m.Begin()
		if _, err := caught(func() bool { return seesNow(m, core.None, x) }); !errors.Is(err, m.err) {
			t.Errorf("Collapses is %v: got %v, want a panic with %q", m.collapses, err, m.err)
		}
	}
}
