package coretest

import (
	"errors"
	"runtime"

	"xidlab/core"
)

// endings has the promises about [core.Guard.Err].
var endings = []check{
	{"Err tells a released guard from the later guards that reuse its memory", retains, func(t *trial) {
		t.needErr()
		var ended []guard
		for range 4 {
			first := t.retain(core.None)
			shared := t.retainSnapshot(first.snap())
			for _, g := range ended {
				t.live(g, false)
			}
			t.live(first, true)
			t.release(first, true)
			t.live(first, false)
			t.live(shared, true)
			t.release(shared, true)
			ended = append(ended, first, shared)
		}
	}},
	{"Err is nil until Release, whatever happens to the guard's owner", retains | prunes, func(t *trial) {
		t.needErr()
		x := t.begin()
		g := t.retain(x)
		t.rollback(x)
		t.prune(t.m.PeekNext(), 0)
		t.required(core.None)
		t.live(g, true)
		t.release(g, true) // it runs the prune, often on a path of its own
		t.live(g, false)
		t.release(g, false)
		t.live(g, false)
	}},
}

// endingStresses race Err with Release.
var endingStresses = []check{
	{"Err reports a Release before the horizon passes the guard", retains, func(t *trial) {
		t.needErr()
		for range t.times(200) {
			x := t.begin()
			g := t.retain(core.None)
			t.commit(x)
			t.endsBefore(g, "the horizon has passed "+name(x), func() bool {
				h, _ := t.m.(core.Retainer).OldestRequired()
				return h > x
			})
		}
	}},
	{"Err reports a Release before a deferred prune runs", retains | prunes, func(t *trial) {
		t.needErr()
		for range t.times(200) {
			x := t.begin()
			t.rollback(x)
			g := t.retain(core.None)
			t.prune(t.m.PeekNext(), 0)
			t.endsBefore(g, "the prune has forgotten "+name(x), func() bool { return !core.IsAborted(t.m, x) })
		}
	}},
}

// needErr skips the check unless the manager's guards have a [core.LiveHolder].
func (t *trial) needErr() {
	g := t.m.(core.Retainer).Retain(core.None)
	err := g.Err()
	g.Release()
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skipf("a core.LiveHolder")
	}
}

// live claims that g is live (want), or that its Err says that it has ended.
func (t *trial) live(g guard, want bool) {
	t.Helper()
	err := g.Err()
	t.say("%s.Err() = %v", g.name, err)
	switch {
	case want && err != nil:
		t.fail("want nil, because the guard was not released")
	case !want && !errors.Is(err, core.ErrTooOld):
		t.fail("want %q, because the guard was released", core.ErrTooOld)
	}
}

// endsBefore lets another goroutine release g and take the next guard. Meanwhile it claims that Err reports the
// Release as soon as passed, which event describes, is true.
func (t *trial) endsBefore(g guard, event string, passed func() bool) {
	t.Helper()
	t.say("%s.Release() on another goroutine", g.name)
	done := make(chan struct{})
	var panicked any
	go func() {
		defer close(done)
		defer func() { panicked = recover() }()
		g.Release()
		t.m.(core.Retainer).Retain(core.None).Release()
	}()
	late := false
	for running := true; running && !late; runtime.Gosched() {
		select {
		case <-done:
			running = false
		default:
		}
		unprotected := passed()
		late = g.Err() == nil && unprotected
	}
	<-done
	if panicked != nil {
		panic(panicked)
	}
	if late {
		t.fail("%s.Err() is nil although %s; Live must report false before Release ends the protection", g.name, event)
	}
	t.live(g, false)
	t.forget()
}
