//go:build sim

package mvcc_test

import (
	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/sync/atomic"
)

// An atomicManager is the specification with each operation one step: then the
// interleavings are those of the store's own steps and the manager's operations,
// which is all that there is above a manager that is linearizable.
//
// A step is an access to steps, after which a thread runs on until its next access.
// What a snapshot includes does not change, so asking one is no step.
type atomicManager struct {
	steps atomic.Uint64
	m     *spec.Manager

	prunes bool // a prune may be deferred, so a release may change what later snapshots include
	aborts bool
}

func newAtomic() core.Manager { return &atomicManager{m: spec.New()} }

// step is an operation that changes something.
func step[T any](a *atomicManager, f func() T) T {
	a.steps.Add(1)
	return f()
}

// look is one that changes nothing: it commutes with others.
func look[T any](a *atomicManager, f func() T) T {
	a.steps.Load()
	return f()
}

func (a *atomicManager) Begin() core.Xid { return step(a, a.m.Begin) }

func (a *atomicManager) Snapshot(x core.Xid) core.Snapshot {
	return look(a, func() core.Snapshot { return a.m.Snapshot(x) })
}

func (a *atomicManager) Commit(x core.Xid) error {
	return step(a, func() error { return a.m.Commit(x) })
}

func (a *atomicManager) Rollback(x core.Xid) error {
	return step(a, func() error { a.aborts = true; return a.m.Rollback(x) })
}

func (a *atomicManager) Status(x core.Xid) core.Status {
	return look(a, func() core.Status { return a.m.Status(x) })
}

func (a *atomicManager) OldestActive() (x core.Xid, ok bool) {
	return look(a, func() core.Xid { x, ok = a.m.OldestActive(); return x }), ok
}

func (a *atomicManager) PeekNext() core.Xid { return look(a, a.m.PeekNext) }

func (a *atomicManager) Ordered() bool { return a.m.Ordered() }

// Retain is a look, because only steps can tell which guards are live.
func (a *atomicManager) Retain(x core.Xid) core.Guard {
	return look(a, func() core.Guard { return a.guard(a.m.Retain(x)) })
}

func (a *atomicManager) RetainSnapshot(s core.Snapshot) (g core.Guard, err error) {
	return step(a, func() core.Guard {
		g, err = a.m.RetainSnapshot(s)
		return a.guard(g)
	}), err
}

// guard is g, whose release is scheduled too.
func (a *atomicManager) guard(g core.Guard) core.Guard {
	return core.NewGuard(g.Snapshot, &atomicHolder{a, g}, 0)
}

type atomicHolder struct {
	a *atomicManager
	g core.Guard
}

func (h *atomicHolder) Release(uint64) bool {
	if look(h.a, func() bool { return h.a.prunes }) {
		return step(h.a, h.g.Release)
	}
	return h.g.Release()
}

func (a *atomicManager) OldestRequired() (x core.Xid, ok bool) {
	return step(a, func() core.Xid { x, ok = a.m.OldestRequired(); return x }), ok
}

func (a *atomicManager) PruneAborted(below core.Xid) int {
	return step(a, func() int { a.prunes = a.aborts; return a.m.PruneAborted(below) })
}

func (a *atomicManager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	return look(a, func() bool { return a.m.ReservesUniqueKey(xmin, xmax, own) })
}

func (a *atomicManager) CommitGroup(xs ...core.Xid) error {
	return step(a, func() error { return a.m.CommitGroup(xs...) })
}

func (a *atomicManager) BeginSerializable(x core.Xid) (s core.Snapshot, err error) {
	return step(a, func() core.Snapshot { s, err = a.m.BeginSerializable(x); return s }), err
}

func (a *atomicManager) RecordRead(x core.Xid, k core.RowKey) error {
	return step(a, func() error { return a.m.RecordRead(x, k) })
}

func (a *atomicManager) RecordCollectionRead(x core.Xid, c string) error {
	return step(a, func() error { return a.m.RecordCollectionRead(x, c) })
}

func (a *atomicManager) RecordVaultRead(x core.Xid, k core.VaultKey) error {
	return step(a, func() error { return a.m.RecordVaultRead(x, k) })
}

func (a *atomicManager) WouldBeDangerous(x core.Xid, w core.Writes) bool {
	return look(a, func() bool { return a.m.WouldBeDangerous(x, w) })
}

func (a *atomicManager) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	return step(a, func() error { return a.m.CommitSerializable(x, w, subs...) })
}

func (a *atomicManager) Sequences(outer core.Sequencer) bool { return outer == a }
func (a *atomicManager) OldestCSN() uint64                   { return step(a, a.m.OldestCSN) }

func (a *atomicManager) Lists(outer core.GuardLister) bool { return outer == a }

func (a *atomicManager) GuardCSNs() ([]uint64, uint64) { a.steps.Add(1); return a.m.GuardCSNs() }

// CommitCSN is no step, because the store asks only after the commit.
func (a *atomicManager) CommitCSN(s core.Session, x core.Xid) uint64 { return a.m.CommitCSN(s, x) }

func (a *atomicManager) Pin(x core.Xid) error { return step(a, func() error { return a.m.Pin(x) }) }
func (a *atomicManager) Unpin(x core.Xid)     { a.steps.Add(1); a.m.Unpin(x) }
func (a *atomicManager) PinCount(x core.Xid) int {
	return look(a, func() int { return a.m.PinCount(x) })
}

func (a *atomicManager) OldestPinned() (core.Xid, bool) { a.steps.Load(); return a.m.OldestPinned() }
