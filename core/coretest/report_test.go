package coretest

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/enginetest"
	"xidlab/variants/rwmutex"
)

// stalled has no capabilities, and a Begin that waits.
type stalled struct {
	core.Manager
	resume chan struct{}
}

func (m stalled) Begin() core.Xid {
	<-m.resume
	return m.Manager.Begin()
}

func TestRunEndsBesideABlockedManager(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume := make(chan struct{})
		defer close(resume)
		open := func() core.Manager { return stalled{spec.New(), resume} }
		r := Run(t.Context(), open, time.Minute)
		if !r.Blocked || len(r.Failures) != 1 || r.NotRun == 0 || len(r.Skipped) == 0 {
			t.Errorf("after the timeout: %+v", r)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if cut := Run(ctx, open, time.Minute); len(cut.Failures) > 0 || cut.NotRun != r.NotRun+1 {
			t.Errorf("after an interruption: %+v", cut)
		}
	})
}

// A busy machine or the race detector can make a check of many calls take minutes.
func TestASlowManagerIsNotBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if r := RunBeforeRecording(t.Context(), enginetest.Xids{Flush: 100 * time.Millisecond}.New, time.Minute); len(r.Failures) > 0 || r.Passed == 0 {
			t.Errorf("%+v", r)
		}
	})
}

func TestEachRoundRestartsTheTimeout(t *testing.T) {
	for name, c := range map[string]struct {
		run   func(*trial)
		least int
	}{
		"three programs":        {func(t *trial) { t.matches(3, generate) }, 3},
		"threads on 3 managers": {func(t *trial) { t.threads(2, 150, func(*runner, int) {}) }, 3},
		"a judged history":      {func(t *trial) { t.judge() }, 1},
	} {
		rounds := 0
		found := record(name, check{run: func(t *trial) {
			t.endRound = func() { rounds++ }
			c.run(t)
		}}, func() core.Manager { return rwmutex.New() })
		if rounds < c.least || len(found.failures) > 0 {
			t.Errorf("%s: %d rounds, want %d; failures: %v", name, rounds, c.least, found.failures)
		}
	}
}
