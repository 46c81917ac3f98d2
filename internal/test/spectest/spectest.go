// Package spectest lets concurrent tests use the sequential specification, or a
// deliberately wrong manager derived from it.
package spectest

import (
	"sync"

	"xidlab/core"
	"xidlab/core/spec"
)

// Full is a manager with every capability.
type Full interface {
	core.Manager
	core.CommittedAllocator
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.KeyReserver
	core.GroupCommitter
	core.Serializer
}

// New returns the specification behind one mutex.
func New() Full { return Lock(spec.New()) }

// Lock puts m, its snapshots and its guards behind one mutex.
func Lock(m Full) Full { return &locked{m: m} }

type locked struct {
	mu sync.Mutex
	m  Full
}

func (l *locked) lock() *sync.Mutex { l.mu.Lock(); return &l.mu }

func (l *locked) snapshot(s core.Snapshot) core.Snapshot {
	v, owner, low, high, at := s.Parts()
	return core.NewSnapshot(&view{l, v}, owner, low, high, at)
}

func (l *locked) guard(g core.Guard) core.Guard {
	return core.NewGuard(l.snapshot(g.Snapshot), &holder{l, g}, 0)
}

func (l *locked) Snapshot(self core.Xid) core.Snapshot {
	defer l.lock().Unlock()
	return l.snapshot(l.m.Snapshot(self))
}

func (l *locked) Retain(self core.Xid) core.Guard {
	defer l.lock().Unlock()
	return l.guard(l.m.Retain(self))
}

func (l *locked) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	defer l.lock().Unlock()
	v, owner, low, high, at := s.Parts()
	if v, ok := v.(*view); ok {
		s = core.NewSnapshot(v.inner, owner, low, high, at)
	}
	g, err := l.m.RetainSnapshot(s)
	if err != nil {
		return core.Guard{}, err
	}
	return l.guard(g), nil
}

func (l *locked) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	defer l.lock().Unlock()
	s, err := l.m.BeginSerializable(x)
	return l.snapshot(s), err
}

func (l *locked) Ordered() bool                 { defer l.lock().Unlock(); return l.m.Ordered() }
func (l *locked) Begin() core.Xid               { defer l.lock().Unlock(); return l.m.Begin() }
func (l *locked) PeekNext() core.Xid            { defer l.lock().Unlock(); return l.m.PeekNext() }
func (l *locked) Commit(x core.Xid) error       { defer l.lock().Unlock(); return l.m.Commit(x) }
func (l *locked) Rollback(x core.Xid) error     { defer l.lock().Unlock(); return l.m.Rollback(x) }
func (l *locked) Status(x core.Xid) core.Status { defer l.lock().Unlock(); return l.m.Status(x) }
func (l *locked) Pin(x core.Xid) error          { defer l.lock().Unlock(); return l.m.Pin(x) }
func (l *locked) Unpin(x core.Xid)              { defer l.lock().Unlock(); l.m.Unpin(x) }
func (l *locked) PinCount(x core.Xid) int       { defer l.lock().Unlock(); return l.m.PinCount(x) }
func (l *locked) AllocateCommitted() core.Xid {
	defer l.lock().Unlock()
	return l.m.AllocateCommitted()
}
func (l *locked) OldestActive() (core.Xid, bool) { defer l.lock().Unlock(); return l.m.OldestActive() }
func (l *locked) OldestPinned() (core.Xid, bool) { defer l.lock().Unlock(); return l.m.OldestPinned() }

func (l *locked) OldestRequired() (core.Xid, bool) {
	defer l.lock().Unlock()
	return l.m.OldestRequired()
}

func (l *locked) PruneAborted(below core.Xid) int {
	defer l.lock().Unlock()
	return l.m.PruneAborted(below)
}

func (l *locked) ObserveCommitted(x core.Xid) error {
	defer l.lock().Unlock()
	return l.m.ObserveCommitted(x)
}

func (l *locked) CheckpointExcluded() (core.Xid, core.XidSet) {
	defer l.lock().Unlock()
	return l.m.CheckpointExcluded()
}

func (l *locked) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	defer l.lock().Unlock()
	return l.m.CheckpointProjection()
}

func (l *locked) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	defer l.lock().Unlock()
	return l.m.ReservesUniqueKey(xmin, xmax, own)
}

func (l *locked) CommitGroup(xs ...core.Xid) error {
	defer l.lock().Unlock()
	return l.m.CommitGroup(xs...)
}

func (l *locked) RecordRead(x core.Xid, row core.RowKey) error {
	defer l.lock().Unlock()
	return l.m.RecordRead(x, row)
}

func (l *locked) RecordCollectionRead(x core.Xid, collection string) error {
	defer l.lock().Unlock()
	return l.m.RecordCollectionRead(x, collection)
}

func (l *locked) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	defer l.lock().Unlock()
	return l.m.RecordVaultRead(x, key)
}

func (l *locked) WouldBeDangerous(x core.Xid, w core.Writes) bool {
	defer l.lock().Unlock()
	return l.m.WouldBeDangerous(x, w)
}

func (l *locked) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	defer l.lock().Unlock()
	return l.m.CommitSerializable(x, w, subs...)
}

type view struct {
	l     *locked
	inner core.View
}

func (v *view) Lookup(x core.Xid, at uint64) (bool, error) {
	defer v.l.lock().Unlock()
	return v.inner.Lookup(x, at)
}

func (v *view) RolledBack(x core.Xid, at uint64) (bool, error) {
	defer v.l.lock().Unlock()
	return v.inner.RolledBack(x, at)
}

func (v *view) InProgress(low, high core.Xid, at uint64) (core.XidSet, error) {
	defer v.l.lock().Unlock()
	return v.inner.InProgress(low, high, at)
}

type holder struct {
	l     *locked
	inner core.Guard
}

func (h *holder) Release(uint64) bool { defer h.l.lock().Unlock(); return h.inner.Release() }
func (h *holder) Live(uint64) bool    { defer h.l.lock().Unlock(); return h.inner.Err() == nil }
