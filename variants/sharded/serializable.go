package sharded

import (
	"xidlab/core"
)

// BeginSerializable implements [core.Serializer]. It costs as much as Retain.
func (m *Manager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	return m.ssi.Begin((*host)(m), x)
}

// RecordRead implements [core.Serializer] in O(1) amortised, under one of the
// tracker's locks.
func (m *Manager) RecordRead(x core.Xid, row core.RowKey) error {
	return m.ssi.RecordRead((*host)(m), x, row)
}

// RecordCollectionRead implements [core.Serializer]. Its cost and locking are the
// same as RecordRead's.
func (m *Manager) RecordCollectionRead(x core.Xid, collection string) error {
	return m.ssi.RecordCollectionRead((*host)(m), x, collection)
}

// RecordVaultRead implements [core.Serializer]. Its cost and locking are the same as
// RecordRead's.
func (m *Manager) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	return m.ssi.RecordVaultRead((*host)(m), x, key)
}

// WouldBeDangerous implements [core.Serializer]. It costs as much as CommitSerializable.
func (m *Manager) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	return m.ssi.WouldBeDangerous(x, writes)
}

// CommitSerializable implements [core.Serializer]. It costs a commit, plus a
// check of every key that x read or wrote, which holds the locks of those keys (see
// [ssi.Tracker]).
func (m *Manager) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	err := m.ssi.Commit((*host)(m), x, writes, subs)
	m.afterFinish(x)
	for _, sub := range subs {
		m.afterFinish(sub)
	}
	return err
}

// registered is why op does not finish x.
func registered(op string, x core.Xid) error {
	return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrRegistered}
}

// host is the manager to its tracker.
type host Manager

// Register implements ssi.Host. While x is registered and its snapshot is not yet
// captured, whoever would finish it waits for the tracker.
func (h *host) Register(x core.Xid) (core.Guard, error) {
	m := (*Manager)(h)
	if err := m.enlist(x); err != nil {
		return core.Guard{}, err
	}
	return m.Retain(x), nil
}

func (m *Manager) enlist(x core.Xid) error {
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	if is := m.status(s, x); is != core.Active {
		return core.FinishError("begin serializable", x, is)
	}
	s.fates.Write().registered.Insert(x)
	s.fates.Write().needCare(x)
	return nil
}

// Commit implements ssi.Host.
func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	m := (*Manager)(h)
	if len(subs) > 0 {
		return m.commit("serializable commit", x, subs)
	}
	defer m.waiters.Wake(x)
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.advance()
	m.take(s, x, x+1)
	instant := m.serialize(s, x)
	s.advance()
	m.check(s)
	return instant, nil
}

// serialize ends the registration of x, and returns an instant that exactly the snapshots with its commit have reached.
// It must be part of the change of s that commits x.
//
// That instant is the sum of the versions. No snapshot succeeds while s is odd. An earlier one has a smaller sum, and a
// later one has a larger sum (I4).
func (m *Manager) serialize(s *shard, x core.Xid) uint64 {
	s.fates.Write().registered.Remove(x)
	s.version.Store(s.version.Load()) // a barrier: everybody must see that s is odd before the other versions are read
	instant, _ := m.versions()
	return instant
}

// Rollback implements ssi.Host.
func (h *host) Rollback(x core.Xid) {
	m := (*Manager)(h)
	defer m.waiters.Wake(x)
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fates.Write().registered.Remove(x)
	if err := m.rollback(s, x); err != nil {
		panic(err) // nobody else finishes what is registered
	}
}

// Status implements ssi.Host.
func (h *host) Status(x core.Xid) core.Status { return (*Manager)(h).Status(x) }
