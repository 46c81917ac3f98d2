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
	return m.ssi.Commit((*host)(m), x, writes, subs)
}

// registered is why op does not finish x.
func registered(op string, x core.Xid) error {
	return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrRegistered}
}

// host is the manager to its tracker.
//
// A snapshot of the instant at was cut when now became at, and a commit that finds
// now there was not in that cut, nor is one between two cuts distinguished: its
// number is the instant of the next cut. (A snapshot without locks has the instant
// of a cut since which nothing has finished.)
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
	f := s.fates.Write()
	if is := m.status(f, x); is != core.Active {
		return core.FinishError("begin serializable", x, is)
	}
	f.registered.Insert(x)
	return nil
}

// Commit implements ssi.Host.
func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	m := (*Manager)(h)
	if len(subs) > 0 {
		return m.commit("serializable commit", x, subs)
	}
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.fates.Write()
	m.take(f, x)
	f.registered.Remove(x)
	s.touch()
	m.check(f)
	return m.cuts.Read().now + 1, nil
}

// Rollback implements ssi.Host.
func (h *host) Rollback(x core.Xid) {
	m := (*Manager)(h)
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
