package epoch

import (
	"xidlab/core"
	"xidlab/internal/invariants"
)

// BeginSerializable is a Retain, a compare-and-swap of the word, and an entry in
// the tracker under a lock chosen by the xid's block.
func (m *Manager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	return m.ssi.Begin((*host)(m), x)
}

// RecordRead takes that lock; nobody else sees the read before x commits.
func (m *Manager) RecordRead(x core.Xid, row core.RowKey) error {
	return m.ssi.RecordRead((*host)(m), x, row)
}

// RecordCollectionRead is as RecordRead.
func (m *Manager) RecordCollectionRead(x core.Xid, collection string) error {
	return m.ssi.RecordCollectionRead((*host)(m), x, collection)
}

// RecordVaultRead is as RecordRead.
func (m *Manager) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	return m.ssi.RecordVaultRead((*host)(m), x, key)
}

// WouldBeDangerous takes the locks that CommitSerializable takes.
func (m *Manager) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	return m.ssi.WouldBeDangerous(x, writes)
}

// CommitSerializable is a Commit, or a CommitGroup, under the locks of all keys that
// x has read or written (see [ssi.Tracker]). It waits for others that have one of
// these keys.
func (m *Manager) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	return m.ssi.Commit((*host)(m), x, writes, subs)
}

// errRegistered is why op does not finish x.
func errRegistered(op string, x core.Xid) error {
	return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrRegistered}
}

// registered reports whether x, which is in progress, is registered as
// serializable. It is true from the compare-and-swap of Register until x has
// finished.
func (m *Manager) registered(x core.Xid) bool {
	s, _, w := m.load(x)
	return (w.tag() == registered || w.tag() == registeredLink) && !s.reused()
}

// host is the manager to its tracker, which calls it for one xid at a time. The
// number of a commit is the one in its word: a snapshot includes it exactly if its
// own number has reached that one.
type host Manager

// Register implements ssi.Host. The bound stays (I2). Of the first xid of a block
// the word may not say yet that it has begun, though it is active (I11).
func (h *host) Register(x core.Xid) (core.Guard, error) {
	const op = "begin serializable"
	m := (*Manager)(h)
	for {
		s, c, w := m.dir.Load().load(x)
		if w.tag() == reserved {
			var err error
			if s, c, w, err = m.unmarked(op, x); err != nil {
				return core.Guard{}, err
			}
		}
		if c == nil || !w.unfinished() || s.reused() {
			return core.Guard{}, core.FinishError(op, x, m.Status(x))
		}
		if w.linked() {
			m.help(c, w)
			continue
		}
		if invariants.Enabled && w.tag() == registered {
			panic("epoch: an xid is registered that its tracker does not know")
		}
		if c.CompareAndSwap(uint64(w), uint64(newWord(registered, w.number()))) {
			return m.Retain(x), nil
		}
	}
}

// Commit implements ssi.Host.
func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	m := (*Manager)(h)
	if len(subs) == 0 {
		return m.finishRegistered(x, committed), nil
	}
	members := append(make([]core.Xid, 0, 8), x)
	g := newGroup(append(members, subs...))
	g.self = x
	return m.commitGroup("serializable commit", g)
}

// Rollback implements ssi.Host.
func (h *host) Rollback(x core.Xid) { (*Manager)(h).finishRegistered(x, aborted) }

// Status implements ssi.Host.
func (h *host) Status(x core.Xid) core.Status { return (*Manager)(h).Status(x) }

// finishRegistered decides x, which is registered, and which nobody else finishes,
// and returns its number. Lock-free: a retry is paid for by a reader's push.
func (m *Manager) finishRegistered(x core.Xid, tag int) uint64 {
	for {
		s, c, w := m.dir.Load().load(x)
		if invariants.Enabled && w.tag() != registered {
			panic("epoch: somebody has finished what was registered")
		}
		n := m.clock.drawAbove(w) // after w was loaded (I1)
		if c.CompareAndSwap(uint64(w), uint64(newWord(tag, n))) {
			return n
		}
		if n, ok := m.overtake(s, c, w, tag, n); ok {
			return n
		}
		m.count(finishRetries)
	}
}
