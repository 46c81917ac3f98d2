package rwmutex

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

// Snapshot implements [core.Manager]. It costs O(active) if a transaction has
// finished since the previous snapshot, and O(log active) otherwise.
//
// If no transaction has finished since the active set was last copied, the snapshot
// reuses that copy. This is correct because every Xid at or above that copy's bound
// must still be active (I3).
func (m *Manager) Snapshot(self core.Xid) (snap core.Snapshot) {
	if self == core.None {
		m.mu.RLock()
		m.captureInto(&snap, m.state.Read(), self)
		m.mu.RUnlock()
		return snap
	}
	m.mu.Lock()
	s := m.state.Write()
	m.captureInto(&snap, s, self)
	if _, owner, _, _, _ := snap.Parts(); owner != core.None {
		w := walkOf(&snap)
		s.owners.Add(owner, s.now, w, s.active.Has)
		s.untidy = s.untidy || w.view != nil || s.owners.Len() > 1
	}
	m.mu.Unlock()
	return snap
}

// trimOwners follows a finish, so that no entry keeps its copy of the active set for long. It needs the lock for writing.
func (s *state) trimOwners() {
	if s.untidy {
		s.sweepOwners()
	}
}

func (s *state) sweepOwners() {
	if s.owners.Due(s.active.Len()) {
		s.owners.Sweep(s.active.Has)
		s.untidy = s.owners.Len() > 0
	}
}

// capture needs mu for reading.
func (m *Manager) capture(s *state, self core.Xid) (snap core.Snapshot) {
	m.captureInto(&snap, s, self)
	return snap
}

// captureInto is capture without a copy of the result: see [core.SetSnapshot].
func (m *Manager) captureInto(snap *core.Snapshot, s *state, self core.Xid) {
	active := s.active.Len()
	low, _ := s.aborts.Bounds()
	low = min(low, s.next)
	if active > 0 {
		low = min(low, s.active.Min())
	}
	if self != core.None && !s.active.Has(self) {
		self = core.None
	}
	var v core.View
	switch {
	case core.Xid(active) == s.next-low:
		v = (*solid)(m)
	case active == 0:
		v = (*idle)(m)
	default:
		v = m.view(s, active)
	}
	core.SetSnapshot(snap, v, self, low, s.next, s.now)
}

// A view is a copy of the active set, immutable and shared by all snapshots of
// one instant now. (They may differ in their bounds: Begin does not move now.)
type view struct {
	m      *Manager
	at     uint64
	active []core.Xid // ascending
	high   core.Xid   // the bound when it was copied

	abortedLow, abortedHigh core.Xid // nothing outside had aborted
}

// view needs mu for reading. Readers may race to store the copy of one instant:
// any of them will do.
func (m *Manager) view(s *state, active int) *view {
	if v := m.recent.Load(); v != nil && v.at == s.now {
		return v
	}
	var v *view
	if active <= ledger.InlineXids {
		small := new(struct {
			view
			buf [ledger.InlineXids]core.Xid
		})
		v = &small.view
		v.active = s.active.AppendTo(small.buf[:0])
	} else {
		v = &view{active: s.active.AppendTo(nil)}
	}
	v.m, v.at, v.high = m, s.now, s.next
	v.abortedLow, v.abortedHigh = s.aborts.Bounds()
	m.recent.Store(v)
	return v
}

// Lookup implements [core.View] in O(log n).
func (v *view) Lookup(x core.Xid, at uint64) (bool, error) {
	if x >= v.high {
		return false, nil // begun after the copy, when nothing had finished (I3)
	}
	if _, ok := ledger.Find(v.active, x); ok {
		return false, nil
	}
	if x < v.abortedLow || x > v.abortedHigh {
		return true, nil
	}
	if committed, known := v.m.index[0].Committed(x, at); known {
		return committed, nil
	}
	return v.m.committed(x, at)
}

// RolledBack implements [core.View].
func (v *view) RolledBack(x core.Xid, at uint64) (bool, error) { return v.m.rolledBack(x, at) }

// InProgress implements [core.View].
func (v *view) InProgress(_, high core.Xid, _ uint64) (core.XidSet, error) {
	set := append(core.XidSet(nil), v.active...)
	for x := v.high; x < high; x++ {
		set = append(set, x)
	}
	return set, nil
}

// A solid is the view of a snapshot all of whose Xids from low to high were
// active: what the bounds do not include is not included. It is the manager
// itself, so it costs no allocation.
type solid Manager

// Lookup implements [core.View].
func (*solid) Lookup(core.Xid, uint64) (bool, error) { return false, nil }

// RolledBack implements [core.View].
func (v *solid) RolledBack(x core.Xid, at uint64) (bool, error) {
	return (*Manager)(v).rolledBack(x, at)
}

// InProgress implements [core.View].
func (*solid) InProgress(low, high core.Xid, _ uint64) (core.XidSet, error) {
	var set core.XidSet
	for x := low; x < high; x++ {
		set = append(set, x)
	}
	return set, nil
}

// An idle is the view of a snapshot when nothing was active. It is the manager
// itself, like solid.
type idle Manager

// Lookup implements [core.View].
func (v *idle) Lookup(x core.Xid, at uint64) (bool, error) {
	if committed, known := v.index[0].Committed(x, at); known {
		return committed, nil
	}
	return (*Manager)(v).committed(x, at)
}

// RolledBack implements [core.View].
func (v *idle) RolledBack(x core.Xid, at uint64) (bool, error) {
	return (*Manager)(v).rolledBack(x, at)
}

// InProgress implements [core.View].
func (*idle) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) { return nil, nil }

// bigCopy is the number of active Xids above which a copy is worth dropping.
const bigCopy = ledger.SmallBuffer

// dropBigCopy follows the removal of each active Xid, with mu held for writing. The cached
// copy of a burst would otherwise live until some snapshot needs a copy again.
func (m *Manager) dropBigCopy(s *state) {
	if s.active.Len() == bigCopy {
		m.recent.Store(nil)
	}
}

// committed reports whether x, which had finished by the instant at, counted as
// committed then. A live guard's snapshot is always answered (I5, I6).
func (m *Manager) committed(x core.Xid, at uint64) (bool, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.state.Read().aborts.Committed(x, at)
}

// rolledBack reports whether x, the owner of a snapshot of the instant at, has
// rolled back by now.
func (m *Manager) rolledBack(x core.Xid, at uint64) (bool, error) {
	if m.index[0].RulesOut(x, at) {
		return false, nil
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	s := m.state.Read()
	gone, err := s.aborts.RolledBack(x, at)
	if err != nil && s.active.Has(x) {
		return false, nil
	}
	return gone, err
}
