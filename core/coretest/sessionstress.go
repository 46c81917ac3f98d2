package coretest

import (
	"iter"
	"runtime"
	"time"

	"xidlab/core"
	"xidlab/harness/check/script"
	"xidlab/internal/onerow"
)

// sessionStress runs real threads on a [core.SessionsOnly], each with one session. Package onerow checks the horizon.
var sessionStress = layer{"Stress", []check{
	{"concurrent sessions give a valid history", 0,
		onSessions(race(script.SessionsOnly, 4, 80))},
	{"a horizon is computed while a guard is taken or released", 0,
		onSessions(race(script.SessionsVacuum, 3, 80))},
	{"each thread's own results satisfy the contract", 0, onSessions(freeSessions)},
}, false}

// sessionTime shortens a check for a manager whose calls wait, as for a flush.
const sessionTime = time.Second

const sessionAdvice = "\nThese xids may be an adapter's. xbench check and xbench explore name the calls of an engine."

// onSessions limits the time of a check, and adds advice to its failure. A shortened check ends in a warning.
func onSessions(run func(*trial)) func(*trial) {
	return func(t *trial) {
		t.deadline, t.reporter = time.Now().Add(sessionTime), advising{t.reporter}
		if run(t); t.shortened.Load() && t.behind == "" {
			t.warn("the threads stopped after a second, before their last calls; xbench check can run longer")
		}
	}
}

type advising struct{ reporter }

func (a advising) Fatalf(format string, args ...any) {
	a.reporter.Fatalf(format+sessionAdvice, args...)
}

// upTo counts to n, or until the deadline of the check if it has one.
func (t *trial) upTo(n int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range n {
			if i%8 == 0 && !t.deadline.IsZero() && !time.Now().Before(t.deadline) {
				t.shortened.Store(true)
				return
			}
			if !yield(i) {
				return
			}
		}
	}
}

// freeSessions is freeRunning for sessions. Its threads run for many time slices without a pause, so their calls
// overlap also on a busy machine.
func freeSessions(t *trial) {
	const threads = 4
	m, each := onerow.Wrap(t.m), 20_000
	if t.short {
		each /= 3 // a tenth would fit into one time slice
	}
	t.unrecorded(m, threads, 0, func(r *runner, thread int) {
		s := core.Open(m)
		for i := range t.upTo(each) {
			r.transact(s, thread < t.maxOpen, i%8 == 0)
		}
		s.Close()
	})
	if t.checkIdle(m); runtime.GOMAXPROCS(0) == 1 && t.behind == "" {
		t.warn("with GOMAXPROCS=1, calls hardly overlap, so a missing lock may pass; raise it, or run xbench explore")
	}
}

// transact takes a guard and a horizon. If it writes, it has a transaction beside that guard, and then another guard.
func (r *runner) transact(s core.Session, writes, aborts bool) {
	before, err := s.Retain()
	r.succeeds("Retain", err)
	var x core.Xid
	if writes {
		x, err = s.Begin()
		if r.succeeds("Begin", err); aborts {
			r.succeeds("Rollback", s.Rollback())
		} else {
			r.succeeds("Commit", s.Commit())
		}
	}
	r.m.(core.SessionsOnly).Design.Horizon()
	if writes {
		r.claim(!before.Includes(x), "a guard includes xid %d, which the thread began after it", x)
		r.succeeds("Release", s.Release())
		after, err := s.Retain()
		r.succeeds("Retain", err)
		included := after.Includes(x)
		r.claim(included || aborts, "a new guard does not include xid %d, which the thread has committed", x)
		r.claim(!included || !aborts, "a new guard includes xid %d, which the thread has rolled back", x)
	}
	r.succeeds("Release", s.Release())
}

func (r *runner) succeeds(method string, err error) {
	r.claim(err == nil, "a session's %s returned %q, want nil", method, err)
}

// checkIdle notes a horizon that stays behind after the threads have closed their sessions.
func (t *trial) checkIdle(m core.Manager) {
	if err := onerow.CheckIdle(m); err != nil && t.behind == "" {
		t.behind = "after the threads: " + err.Error()
	}
}
