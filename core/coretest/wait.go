package coretest

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
)

// waiting has the promises of [core.Waiter].
var waiting = []check{
	{"a wait for a finished transaction returns at once, even if its context has ended", 0, func(t *trial) {
		committed, aborted := t.begin(), t.begin()
		t.commit(committed)
		t.rollback(aborted)
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		for _, x := range []core.Xid{committed, aborted, core.None} {
			t.wait(context.Background(), x).returns(nil)
			t.wait(ended, x).returns(nil)
		}
		t.wait(ended, t.begin()).returns(context.Canceled)
	}},
	{"a wait for an xid that was never handed out fails", 0, func(t *trial) {
		for _, x := range []core.Xid{t.m.PeekNext(), core.MaxXid + 1} {
			err := t.wait(context.Background(), x).result()
			t.refused("its result", err, x, core.Unallocated, core.ErrUnallocated)
		}
	}},
	{"Commit wakes all waiters", 0, func(t *trial) { t.wakes(t.begin(), t.commit) }},
	{"Rollback wakes all waiters", 0, func(t *trial) { t.wakes(t.begin(), t.rollback) }},
	{"a session wakes all waiters", 0, func(t *trial) {
		s := core.Open(t.m)
		defer s.Close()
		for _, end := range []struct {
			name string
			call func() error
		}{
			{"Commit", s.Commit}, {"Rollback", s.Rollback}, {"Close", func() error { s.Close(); return nil }},
		} {
			x, err := s.Begin()
			t.finish("a session's Begin", x, err)
			t.wakes(x, func(x core.Xid) { t.finish("the session's "+end.name, x, end.call()) })
		}
	}},
	{"CommitGroup wakes the waiters of every member", groupCommits, func(t *trial) {
		x, y := t.begin(), t.begin()
		t.wakes(x, func(core.Xid) { t.wakes(y, func(core.Xid) { t.group(x, y) }) })
	}},
	{"a serializable transaction wakes its waiters, and those of its savepoints", serializes, func(t *trial) {
		m := t.m.(core.Serializer)
		register := func(x core.Xid) {
			_, err := m.BeginSerializable(x)
			t.finish("BeginSerializable", x, err)
		}
		commit := func(x core.Xid, subs ...core.Xid) {
			register(x)
			t.finish("CommitSerializable", x, m.CommitSerializable(x, core.Writes{}, subs...))
		}
		t.wakes(t.begin(), func(x core.Xid) { commit(x) })
		t.wakes(t.begin(), func(x core.Xid) { register(x); t.rollback(x) })
		t.wakes(t.begin(), func(x core.Xid) { t.wakes(t.begin(), func(sub core.Xid) { commit(x, sub) }) })
	}},
	{"a waiter outlasts other transactions, and the end of another waiter's context", 0, func(t *trial) {
		x := t.begin()
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		impatient, patient := t.wait(ctx, x), t.wait(context.Background(), x)
		for range 100 {
			t.commit(t.begin())
		}
		impatient.sleeps()
		cancel()
		t.say("the first waiter's context ends")
		impatient.returns(context.Canceled)
		patient.sleeps()
		t.commit(x)
		patient.returns(nil)
	}},
	{"each of many transactions wakes only its own waiter", 0, func(t *trial) {
		const n, stride = 100, 37
		var waits []*wait
		for range n {
			waits = append(waits, t.wait(context.Background(), t.begin()))
		}
		for i := range n {
			w := waits[i*stride%n]
			w.sleeps()
			t.commit(w.xid)
			w.returns(nil)
		}
	}},
	{"threads that wait for one row all get it, one at a time", 0, hotRow},
}

// hotRow lets commits race with the start of a wait.
func hotRow(t *trial) {
	const threads = 4
	t.needOpen(threads * perThread)
	var writer atomic.Uint64 // It is the xid of the row's last writer.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() { // A lost wake-up can stop all threads.
		defer cancel()
		for last := writer.Load(); !arrives(ctx.Done()) && writer.Load() != last; {
			last = writer.Load()
		}
	}()
	t.unrecorded(t.m, threads, 0, func(r *runner, _ int) {
		for i := range t.times(1000) {
			x := r.m.Begin()
			for taken := false; !taken; {
				holder := core.Xid(writer.Load())
				err := core.Wait(ctx, r.m, holder)
				r.claim(ctx.Err() == nil, "no thread got the row for ten seconds, while this one was in Wait(%s)", name(holder))
				r.claim(err == nil && !core.IsActive(r.m, holder), "Wait(%s) returned %v, or too early", name(holder), err)
				taken = writer.CompareAndSwap(uint64(holder), uint64(x))
			}
			if i%2 == 0 {
				runtime.Gosched()
			}
			r.claim(r.m.Commit(x) == nil, "Commit of the thread's own xid %s failed", name(x))
		}
	})
}

// wakes claims that two waiters for x sleep until finish has run.
func (t *trial) wakes(x core.Xid, finish func(core.Xid)) {
	t.Helper()
	first, second := t.wait(context.Background(), x), t.wait(context.Background(), x)
	first.sleeps()
	second.sleeps()
	finish(x)
	first.returns(nil)
	second.returns(nil)
}

// A wait is a call of [core.Wait] on a goroutine of its own. It is also the context of that call.
type wait struct {
	context.Context
	t   *trial
	xid core.Xid

	consulted func() // The manager has looked at the context.
	returned  chan struct{}
	err       error       // It is set before returned is closed.
	found     core.Status // It is the status of the xid just after the return.
}

func (w *wait) Done() <-chan struct{} { w.consulted(); return w.Context.Done() }
func (w *wait) Err() error            { w.consulted(); return w.Context.Err() }

// wait starts a wait, and lets it run until it is likely to sleep. The checks also hold if it does not sleep yet.
func (t *trial) wait(ctx context.Context, x core.Xid) *wait {
	t.say("a goroutine calls Wait(%s)", name(x))
	started := make(chan struct{})
	w := &wait{Context: ctx, t: t, xid: x, returned: make(chan struct{})}
	w.consulted = sync.OnceFunc(func() { close(started) })
	go func() {
		defer close(w.returned)
		defer w.consulted()
		w.err = core.Wait(w, t.m, x)
		w.found = t.m.Status(x)
	}()
	w.await(started, "has not looked at its context")
	letOthersRun()
	return w
}

func letOthersRun() {
	for range 10 {
		runtime.Gosched()
	}
}

// arrives reports whether the event comes within ten seconds. Only a manager that is wrong ever uses them up.
func arrives(event <-chan struct{}) bool {
	for range 100 { // Many short timers outlast a suspension of the whole process.
		select {
		case <-event:
			return true
		case <-time.After(100 * time.Millisecond):
		}
	}
	return false
}

func (w *wait) await(event <-chan struct{}, otherwise string) {
	w.t.Helper()
	if !arrives(event) {
		w.t.fail("Wait(%s) %s within ten seconds", name(w.xid), otherwise)
	}
}

func (w *wait) result() error {
	w.t.Helper()
	w.await(w.returned, "must return, but has not done so")
	return w.err
}

// returns claims that the wait ends with this result.
func (w *wait) returns(want error) {
	w.t.Helper()
	if err := w.result(); !errors.Is(err, want) {
		w.t.fail("Wait(%s) returned %v, want %v", name(w.xid), err, want)
	}
	if want == nil && w.found == core.Active {
		w.t.fail("Wait(%s) returned nil while the transaction was active", name(w.xid))
	}
}

// sleeps claims that the wait has not returned.
func (w *wait) sleeps() {
	w.t.Helper()
	letOthersRun() // A wait that was woken by mistake has yet to return.
	select {
	case <-w.returned:
		w.t.fail("Wait(%s) returned %v, although the transaction is active and the context has not ended", name(w.xid), w.err)
	default:
	}
}
