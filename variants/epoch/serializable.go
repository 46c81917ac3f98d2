package epoch

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// BeginSerializable registers the active xid x as serializable, and returns its snapshot. It costs a
// Retain, a CAS of the status word, and one of the tracker's locks, which is selected by x's block.
func (m *Manager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	return m.ssi.Begin((*host)(m), x)
}

// RecordRead records that x has read a row. Other transactions see the record only after x commits.
func (m *Manager) RecordRead(x core.Xid, row core.RowKey) error {
	return m.ssi.RecordRead((*host)(m), x, row)
}

// RecordCollectionRead is RecordRead for a whole collection.
func (m *Manager) RecordCollectionRead(x core.Xid, collection string) error {
	return m.ssi.RecordCollectionRead((*host)(m), x, collection)
}

// RecordVaultRead is RecordRead for a [core.VaultKey].
func (m *Manager) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	return m.ssi.RecordVaultRead((*host)(m), x, key)
}

// WouldBeDangerous reports whether CommitSerializable would fail now. It takes the same locks.
func (m *Manager) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	return m.ssi.WouldBeDangerous(x, writes)
}

// CommitSerializable commits x and its subtransactions, unless that could break serializability. It locks every key
// that x has read or written (see [ssi.Tracker]), so it waits for other commits that use one of these keys.
func (m *Manager) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	return m.ssi.Commit((*host)(m), x, writes, subs)
}

func errRegistered(op string, x core.Xid) error {
	return &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrRegistered}
}

// registered reports whether x is an active serializable transaction.
func (m *Manager) registered(x core.Xid) bool {
	s, _, w := m.log.Load(x)
	return (w.State() == status.Registered || w.State() == status.RegisteredLink) && !s.Reused()
}

// host implements ssi.Host. The tracker never calls it concurrently for one xid.
type host Manager

func (h *host) Register(x core.Xid) (_ core.Guard, err error) {
	const op = "begin serializable"
	for m := (*Manager)(h); ; {
		s, c, w := m.log.Current().Load(x)
		if w.State() == status.Reserved {
			s, c, w, err = m.reloadReserved(op, x)
		}
		switch {
		case err != nil:
			return core.Guard{}, err
		case c == nil || !w.Unfinished() || s.Reused():
			return core.Guard{}, core.FinishError(op, x, m.Status(x))
		case w.Linked():
			m.helpGroup(c, w)
		case invariants.Enabled && w.State() == status.Registered:
			panic("epoch: an xid is registered, but the tracker does not know it")
		case c.CompareAndSwap(uint64(w), uint64(status.New(status.Registered, w.CSN()))): // I2: keeps the lower bound
			return m.Retain(x), nil
		}
	}
}

func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	m := (*Manager)(h)
	if len(subs) == 0 {
		return m.finishRegistered(x, status.Committed), nil
	}
	g := status.NewGroup(append(append(make([]core.Xid, 0, 8), x), subs...))
	g.Registered = x
	return m.commitGroup("serializable commit", g)
}

func (h *host) Rollback(x core.Xid)           { (*Manager)(h).finishRegistered(x, status.Aborted) }
func (h *host) Status(x core.Xid) core.Status { return (*Manager)(h).Status(x) }

// finishRegistered commits or aborts x, which no other thread can finish, and returns its CSN.
func (m *Manager) finishRegistered(x core.Xid, outcome status.State) uint64 {
	for {
		s, c, w := m.log.Current().Load(x)
		if invariants.Enabled && w.State() != status.Registered {
			panic("epoch: a serializable transaction was finished outside the tracker")
		}
		if csn, ok := m.tryFinish(s, c, w, outcome); ok {
			m.waiters.Wake(x) // I26
			return csn
		}
		m.tally.Add(counter.FinishRetries, 1)
	}
}
