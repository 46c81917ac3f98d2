package script

import (
	"context"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/internal/onerow"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/spectest"
	"xidlab/variants/rwmutex"
)

// judged runs body on one thread, and returns what is wrong.
func judged(m core.Manager, body func(*Worker)) error {
	r := Record(onerow.Wrap(m), 1, 0, 0)
	r.Cast(Named(SessionsOnly), m)
	if err := r.Run(1, body); err != nil {
		return err
	}
	r.End()
	_, _, err := Judge(r)
	return err
}

func TestPanicUnderALockEndsTheRun(t *testing.T) {
	var mu sync.Mutex
	defer mu.Unlock()
	locked := make(chan struct{})
	err := Record(rwmutex.New(), 2, 0, 0).Run(1, func(w *Worker) {
		if w.Number() == 0 {
			mu.Lock()
			close(locked)
			panic("boom")
		}
		<-locked
		mu.Lock()
		defer mu.Unlock()
	})
	if err == nil || !strings.Contains(err.Error(), "worker 0 panicked: boom") {
		t.Errorf("got %v", err)
	}
}

// A lying manager has one snapshot that gives the wrong answer about one xid, once the script has ended.
type lying struct {
	core.Manager
	snapshot, taken int
	xid             core.Xid
	ended           bool
}

type lyingView struct {
	core.View
	m *lying
}

func (m *lying) Snapshot(self core.Xid) core.Snapshot {
	view, owner, _, _, at := m.Manager.Snapshot(self).Parts()
	if m.taken++; m.taken == m.snapshot {
		view = lyingView{view, m}
	}
	return core.NewSnapshot(view, owner, 1, m.PeekNext(), at)
}

func (v lyingView) Lookup(x core.Xid, at uint64) (bool, error) {
	yes, err := v.View.Lookup(x, at)
	return yes != (v.m.ended && x == v.m.xid), err
}

// askAgain records only some answers. Each single wrong one must be among them.
func TestEveryLateAnswerCounts(t *testing.T) {
	const snapshots = 9
	for liar := 1; liar <= snapshots; liar++ {
		for xid := core.None; xid <= 3; xid++ {
			m := &lying{Manager: spectest.New(), snapshot: liar, xid: xid}
			r := Record(m, 1, 0, 0)
			reads := func(w *Worker) {
				for range 3 {
					w.keep(w.Snapshot(core.None))
				}
			}
			err := r.Run(1, func(w *Worker) {
				x, y, _ := w.published(), w.published(), w.published()
				reads(w)
				_ = w.Commit(x)
				reads(w)
				_ = w.Rollback(y)
				reads(w)
			})
			m.ended = true
			r.End()
			if _, _, found := Judge(r); err != nil || (found != nil) != (xid != core.None) {
				t.Errorf("snapshot %d lies about xid %d: got %v, %v", liar, xid, found, err)
			}
		}
	}
}

// A forgetting manager's guards list no xid as in progress after their release.
type forgetting struct{ *rwmutex.Manager }

type forgettingGuard struct {
	core.View
	guard    core.Guard
	released bool
}

func (m forgetting) Collapses() bool { return false }

func (m forgetting) Retain(self core.Xid) core.Guard {
	g := &forgettingGuard{guard: m.Manager.Retain(self)}
	view, owner, low, high, at := g.guard.Parts()
	g.View = view
	return core.NewGuard(core.NewSnapshot(g, owner, low, high, at), g, 0)
}

func (g *forgettingGuard) Release(uint64) bool { g.released = true; return g.guard.Release() }

func (g *forgettingGuard) InProgress(low, high core.Xid, at uint64) (core.XidSet, error) {
	if g.released {
		return nil, nil
	}
	return g.View.InProgress(low, high, at)
}

// Each guard here answers rightly at first.
func TestGuardsAreAskedAgain(t *testing.T) {
	plain := func(w *Worker) {
		x := w.published()
		retain(w)
		release(w)
		_ = w.Rollback(x)
	}
	inSession := func(w *Worker) {
		writer := w.Open()
		x, _ := writer.Begin()
		w.publish(x)
		sessionRetain(w)
		_ = writer.Commit()
		sessionRelease(w)
		writer.Close()
		w.Finish()
	}
	for i, c := range []struct {
		do    func(*Worker)
		m     core.Manager
		fails bool
	}{
		{plain, rwmutex.New(), false},
		{plain, forgetting{rwmutex.New()}, true},
		{inSession, enginetest.Xids{}.New(), false},
		{inSession, enginetest.Xids{Bug: enginetest.LiveSet}.New(), true},
	} {
		if err := judged(c.m, c.do); (err != nil) != c.fails {
			t.Errorf("case %d: got %v", i, err)
		}
	}
}

// A garbling manager gives results that no history can hold.
type garbling struct{ core.Manager }

func (garbling) Status(core.Xid) core.Status { return 99 }
func (garbling) Commit(core.Xid) error       { return context.Canceled }

func TestResultOutsideTheContractFails(t *testing.T) {
	for want, do := range map[string]func(*Worker){"a status": func(w *Worker) { w.Status(1) }, "does not allow": write} {
		if err := judged(garbling{rwmutex.New()}, do); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOverlaps(t *testing.T) {
	op := func(call, ret int64) history.Op { return history.Op{Call: call, Return: ret} }
	for _, c := range []struct {
		ops  []history.Op
		want int
	}{
		{nil, 0},
		{[]history.Op{op(1, 2), op(3, 4)}, 0},
		{[]history.Op{op(1, 3), op(2, 4)}, 2},
		{[]history.Op{op(1, 10), op(2, 3), op(4, 5), op(11, 12)}, 3},
	} {
		if got := overlaps(c.ops); got != c.want {
			t.Errorf("%v: %d overlap, want %d", c.ops, got, c.want)
		}
	}
}
