package coretest

import (
	"errors"
	"fmt"
	"sync/atomic"

	"xidlab/core"
	"xidlab/harness/check/script"
	wrong "xidlab/internal/horizon"
	"xidlab/internal/sched"
)

// A runner is a thread that shares nothing with the others but the manager, so
// that it is fast and hides no data race from the race detector. It checks
// what one thread can know.
type runner struct {
	m    core.Manager
	have capabilities
	ops  int
}

// threads lets n runners repeat body, times in all for each, on one manager
// after another: on one alone, what rolls back would pile up.
func (t *trial) threads(n, times int, body func(r *runner, i int)) {
	const timesOfOne = 50
	t.needOpen(n * perThread)
	for ; times > 0; times -= timesOfOne {
		t.unrecorded(t.open(), n, times, func(r *runner, _ int) {
			for i := range min(times, timesOfOne) {
				body(r, i)
			}
		})
		t.endRound()
	}
}

// unrecorded runs body once on each of n threads.
func (t *trial) unrecorded(m core.Manager, n, seed int, body func(r *runner, thread int)) {
	var ops atomic.Int64
	defer func() { t.ops += int(ops.Load()) }()
	t.succeeds(script.Record(m, n, 0, uint64(seed)).Run(1, func(w *script.Worker) {
		r := &runner{m: m, have: t.have}
		defer func() { ops.Add(int64(r.ops)) }()
		body(r, w.Number())
	}))
}

// claim ends the check unless holds is true.
func (r *runner) claim(holds bool, format string, args ...any) {
	if r.ops++; !holds {
		panic(sched.Breach(fmt.Sprintf(format, args...)))
	}
}

// lookup claims what an unguarded snapshot answers. While this thread stood still
// the others may have made it too old; what it answers then is for the layers of
// one thread to check.
func (r *runner) lookup(s core.Snapshot, x core.Xid, want bool, what string) {
	got, err := s.Lookup(x)
	r.claim(errors.Is(err, core.ErrTooOld) || err == nil && got == want, "%s: Lookup(%s) = %v, %v, want %v", what, name(x), got, err, want)
}

// guarded claims what a guard answers.
func (r *runner) guarded(g core.Guard, x core.Xid, want bool, what string) {
	err := checkPage(g.Snapshot, pageOf([]core.Xid{x, x + 1, x - 1, x / 2})) // and other threads' xids
	r.claim(err == nil, "%s: %v", what, err)
	got, err := g.Lookup(x)
	r.claim(err == nil && got == want, "%s: Lookup(%s) = %v, %v, want %v", what, name(x), got, err, want)
}

// freeRunning checks, thread by thread: its own commits are in its later
// snapshots, what it begins later is not in its earlier ones, what it rolled
// back is in none, its guards hold the horizon, its finishes win.
func freeRunning(t *trial) {
	t.threads(4, t.times(3000), func(r *runner, i int) {
		m := r.m
		x := m.Begin()
		sx := m.Snapshot(x)
		r.claim(m.Status(x) == core.Active, "the thread's own xid %s is %v, want active", name(x), m.Status(x))
		if oldest, ok := m.OldestActive(); !ok || oldest > x {
			r.claim(false, "OldestActive() = %s, %v, while the thread's own xid %s is active", name(oldest), ok, name(x))
		}
		y := m.Begin()
		r.lookup(sx, x, true, "a snapshot's lookup of its own transaction")
		r.lookup(sx, y, false, "a snapshot taken before the xid began")
		r.claim(m.Commit(x) == nil, "Commit of the thread's own xid %s failed", name(x))
		s := m.Snapshot(core.None)
		r.lookup(s, x, true, "a snapshot taken after the xid committed")
		r.lookup(s, y, false, "a snapshot taken while the xid was active")
		r.claim(m.Commit(x) != nil && m.Rollback(x) != nil, "a second commit or rollback of %s succeeded", name(x))
		z := core.AllocateCommitted(m)
		r.lookup(s, z, false, "a snapshot taken before the AllocateCommitted of the xid")
		r.lookup(sx, z, false, "a snapshot taken before the AllocateCommitted of the xid")
		r.lookup(m.Snapshot(y), z, true, "a snapshot taken after AllocateCommitted returned the xid")
		if r.have.all(retains) {
			g := m.(core.Retainer).Retain(y)
			w := m.Begin()
			r.claim(m.Commit(w) == nil, "Commit of the thread's own xid %s failed", name(w))
			h, _ := m.(core.Retainer).OldestRequired()
			r.claim(h <= y, "OldestRequired() = %s, above the active xid %s; "+wrong.TooHigh, name(h), name(y))
			r.claim(h <= w, "OldestRequired() = %s, above %s, which is invisible to a live guard; "+wrong.TooHigh, name(h), name(w))
			r.guarded(g, w, false, "a guard taken before the xid began")
			r.claim(g.Release() && !g.Release(), "two calls of Release on one guard did not report true and then false")
		}
		if r.have.all(pins) {
			p := m.(core.Pinner)
			r.claim(p.Pin(y) == nil && p.PinCount(y) == 1, "Pin(%s) did not make the pin count 1", name(y))
			oldest, ok := p.OldestPinned()
			r.claim(ok && oldest <= y, "OldestPinned() = %s, %v, while %s is pinned", name(oldest), ok, name(y))
			p.Unpin(y)
			r.claim(p.PinCount(y) == 0, "Unpin(%s) left a nonzero pin count", name(y))
		}
		if r.have.all(checkpoints) && i%8 == 0 {
			next, set := m.(core.Checkpointer).CheckpointExcluded()
			r.claim(next > y && set.Has(y) && !set.Has(x), "CheckpointExcluded() = %s, %s, want a result that excludes the active xid %s but not the committed xid %s", name(next), nameAll(set), name(y), name(x))
		}
		r.claim(m.Rollback(y) == nil, "Rollback of the thread's own xid %s failed", name(y))
		r.lookup(m.Snapshot(core.None), y, false, "a snapshot taken after the xid rolled back")
		r.lookup(s, y, false, "a snapshot taken before the xid rolled back")
		r.claim(core.IsAborted(m, y), "the thread's own xid %s rolled back, but its status is %v", name(y), m.Status(y))
	})
}

// pruning lets threads roll back and hold guards while others prune.
func pruning(t *trial) {
	t.threads(4, t.times(1500), func(r *runner, i int) {
		m := r.m
		before := m.Begin()
		r.claim(m.Rollback(before) == nil, "Rollback of the thread's own xid %s failed", name(before))
		x, y := m.Begin(), m.Begin()
		g := m.(core.Retainer).Retain(core.None)
		was, err := g.Lookup(before) // true if another thread's prune came first
		r.claim(err == nil, "a live guard's Lookup(%s) returned %v", name(before), err)
		r.claim(m.Rollback(x) == nil, "Rollback of the thread's own xid %s failed", name(x))
		r.claim(m.Commit(y) == nil, "Commit of the thread's own xid %s failed", name(y))
		m.(core.Pruner).PruneAborted(m.PeekNext())
		r.claim(core.IsAborted(m, x), "xid %s rolled back and an older guard is live, but its status is %v", name(x), m.Status(x))
		r.guarded(g, x, false, "a live guard taken before the xid rolled back")
		r.guarded(g, y, false, "a live guard taken before the xid committed")
		r.guarded(g, before, was, "a repeated lookup in a live guard")
		r.claim(g.Release(), "Release of a live guard reports false")
	})
}
