package rwmutex

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

// BeginSerializable implements [core.Serializer]. It costs as much as Retain. All
// Serializer methods take the write lock.
func (m *Manager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.Begin((*host)(m), x)
}

// RecordRead implements [core.Serializer] in O(1) amortised.
func (m *Manager) RecordRead(x core.Xid, row core.RowKey) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.RecordRead((*host)(m), x, row)
}

// RecordCollectionRead implements [core.Serializer] in O(1) amortised.
func (m *Manager) RecordCollectionRead(x core.Xid, collection string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.RecordCollectionRead((*host)(m), x, collection)
}

// RecordVaultRead implements [core.Serializer] in O(1) amortised.
func (m *Manager) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.RecordVaultRead((*host)(m), x, key)
}

// WouldBeDangerous implements [core.Serializer]. It costs as much as CommitSerializable.
func (m *Manager) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.WouldBeDangerous(x, writes)
}

// CommitSerializable implements [core.Serializer]. It costs a commit, plus a
// check of every key that x read or wrote against the concurrent transactions
// that used that key.
func (m *Manager) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ssi.Commit((*host)(m), x, writes, subs)
}

// registered is why op does not finish x.
func registered(op string, x core.Xid) error {
	return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrRegistered}
}

// host is the manager to its tracker, which is called with the lock held for
// writing, and calls back under it.
type host Manager

// Register implements ssi.Host. Whether x is registered the tracker itself knows.
func (h *host) Register(x core.Xid) (core.Guard, error) {
	m := (*Manager)(h)
	s := m.state.Write()
	if !s.active.Has(x) {
		return core.Guard{}, core.FinishError("begin serializable", x, s.status(x))
	}
	snap := m.capture(s, x)
	g := m.guarding(snap)
	s.guards.Insert(g)
	return core.NewGuard(snap, (*held)(g), g.State.token), nil
}

// Commit implements ssi.Host: the instant now begins with the commit.
func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	m := (*Manager)(h)
	err := m.commit("serializable commit", x, subs)
	return m.state.Read().now, err
}

// Rollback implements ssi.Host.
func (h *host) Rollback(x core.Xid) {
	if err := (*Manager)(h).rollback(x); err != nil {
		panic(err) // nobody else finishes what is registered
	}
}

// Status implements ssi.Host.
func (h *host) Status(x core.Xid) core.Status { return h.state.Read().status(x) }

// held is a guard that is released with the lock held for writing.
type held ledger.Guard[walk]

// Release implements [core.Holder].
func (g *held) Release(token uint64) bool { return (*guard)(g).release(token) }
