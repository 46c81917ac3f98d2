package coretest

import (
	"context"
	"regexp"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/internal/lifecycle"
	"xidlab/variants/rwmutex"
)

// hooked calls a function in each Commit.
type hooked struct {
	core.Manager
	commit func()
}

func (m hooked) Commit(x core.Xid) error {
	m.commit()
	return m.Manager.Commit(x)
}

type pollsInClose struct {
	core.Manager
	stop <-chan struct{}
}

func (m pollsInClose) Close() {
	for ticks := time.Tick(710 * time.Millisecond); ; {
		select {
		case <-ticks:
		case <-m.stop:
			return
		}
	}
}

// awaitCommits runs a check of a few commits on a fake clock. It returns the failure, and the time that it took.
func awaitCommits(t *testing.T, commits int, open func(context.Context) core.Manager) (text string, took time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		r, began := new(Report), time.Now()
		r.await(t.Context(), "commits", time.Minute, nil, func() outcome {
			return record("commits", check{run: func(t *trial) {
				for range commits {
					t.commit(t.begin())
				}
			}}, func() core.Manager { return open(t.Context()) })
		})
		if took = time.Since(began); len(r.Failures) > 0 {
			text = r.Failures[0].Text
		}
	})
	return text, took
}

// The tests of this file are not parallel: the goroutines of other tests would count as the manager's.

func TestBlockedCallIsNamed(t *testing.T) {
	text, took := awaitCommits(t, 1, func(ctx context.Context) core.Manager {
		go func() { <-ctx.Done() }()
		go lifecycle.Close(pollsInClose{rwmutex.New(), ctx.Done()}) // an earlier manager, which must not hide the deadlock
		return hooked{rwmutex.New(), func() { <-ctx.Done() }}
	})
	want := regexp.MustCompile(`^deadlock: .*\n1 call of Commit \[chan receive.*\n  in .*blocked_test.go:\d+\)\n  called by coretest.hooked.Commit (?s:.*)\n1 goroutine started by .*\n  in .*blocked_test.go`)
	if !want.MatchString(text) || took > 8*time.Second {
		t.Errorf("after %v: %s", took, text)
	}
}

func TestWaitsThatEndAreNoDeadlock(t *testing.T) {
	// Each look finds the call at the same line, and no goroutine that could wake it.
	if text, took := awaitCommits(t, 30, func(context.Context) core.Manager {
		return hooked{rwmutex.New(), func() { <-time.After(710 * time.Millisecond) }}
	}); text != "" || took < 20*time.Second {
		t.Errorf("timers, after %v: %s", took, text)
	}
	for name, work := range map[string]func(){
		"sleeps": func() { time.Sleep(20 * time.Second) },
		"ticks": func() {
			for range 30 {
				<-time.After(710 * time.Millisecond)
			}
		},
	} {
		if text, _ := awaitCommits(t, 1, func(context.Context) core.Manager {
			ready := make(chan struct{})
			go func() {
				work()
				close(ready)
			}()
			return hooked{rwmutex.New(), func() { <-ready }}
		}); text != "" {
			t.Errorf("a goroutine that %s: %s", name, text)
		}
	}
}

func TestEndlessLoopIsNamed(t *testing.T) {
	var stop atomic.Bool
	text, _ := awaitCommits(t, 1, func(ctx context.Context) core.Manager {
		context.AfterFunc(ctx, func() { stop.Store(true) })
		return hooked{rwmutex.New(), func() {
			for ticks := time.Tick(700 * time.Millisecond); !stop.Load(); {
				select {
				case <-ticks:
				case <-ctx.Done():
				}
			}
		}}
	})
	if !regexp.MustCompile(`^no result after 1m0s: .*\n1 call of Commit `).MatchString(text) {
		t.Error(text)
	}
}

func TestPanicShowsOnlyTheManagersFrames(t *testing.T) {
	text, _ := awaitCommits(t, 1, func(context.Context) core.Manager { return hooked{rwmutex.New(), func() { panic("no luck") }} })
	if !regexp.MustCompile(`^panic: no luck(\n  (in|called by) .* \(blocked_test.go:\d+\))+$`).MatchString(text) {
		t.Error(text)
	}
}

func TestTheTimeoutCountsFromTheLastRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, began, resume := new(Report), time.Now(), make(chan struct{})
		defer close(resume)
		var advanced atomic.Bool
		r.await(t.Context(), "late", time.Minute, func() bool { return advanced.Swap(false) }, func() outcome {
			time.Sleep(9500 * time.Millisecond)
			advanced.Store(true)
			pollsInClose{stop: resume}.Close() // a loop, and no deadlock
			return outcome{}
		})
		if took := time.Since(began); !r.Blocked || took != 70*time.Second {
			t.Errorf("blocked is %v after %v, want true after 70 s", r.Blocked, took)
		}
	})
}
