package sharded

import (
	"slices"

	"xidlab/core"
)

// AllocateCommitted implements [core.CommittedAllocator] as a Begin followed by a
// Commit. It retries if another caller guessed the xid and finished it first.
func (m *Manager) AllocateCommitted() core.Xid {
	for {
		if x := m.Begin(); m.commitOne(x, x+1) == nil {
			return x
		}
	}
}

// Commit implements [core.Manager]. It takes O(1) if x is in its shard's window, and otherwise
// O(log n) amortised, where n is the number of active Xids in that shard.
func (m *Manager) Commit(x core.Xid) error { return m.commitOne(x, core.None) }

// commitOne commits x. The caller knows that every Xid below allocated is allocated.
func (m *Manager) commitOne(x, allocated core.Xid) error {
	s := m.shard(x)
	s.mu.Lock()
	careful := x <= s.fates.Read().carefulUpTo // I13
	// Reading the bound before the lock makes txn with two threads up to 1.8 times as slow on an AMD EPYC.
	if !careful && s.isNext(x) && (x < allocated || x < m.bound()) {
		s.moveBase(x + m.stride())
		s.mu.Unlock()
		return nil
	}
	if careful && s.fates.Read().isRegistered(x) {
		s.mu.Unlock()
		return registered("commit", x)
	}
	s.advance()
	ok := m.take(s, x, allocated)
	s.advance()
	if !ok {
		defer s.mu.Unlock()
		return m.refusal("commit", s, x)
	}
	m.check(s)
	if careful {
		m.unlockCarefully(s, x)
		return nil
	}
	s.mu.Unlock()
	return nil
}

// unlockCarefully unlocks s, in which x has just finished, and does what the fast paths leave out (I13).
func (m *Manager) unlockCarefully(s *shard, x core.Xid) {
	if f := s.fates.Write(); f.carefulUpTo == noXid && m.trimFrom.Load() == never {
		f.carefulUpTo = m.bound() - 1 // Every Xid that is registered or awaited has been allocated.
	}
	s.mu.Unlock()
	m.waiters.Wake(x)
	m.afterFinish(x)
}

// Rollback implements [core.Manager] in O(log n) amortised.
func (m *Manager) Rollback(x core.Xid) error {
	s := m.shard(x)
	for {
		s.mu.Lock()
		careful := x <= s.fates.Read().carefulUpTo // I13
		if !careful || !s.fates.Read().isRegistered(x) {
			err := m.rollback(s, x)
			if careful && err == nil {
				m.unlockCarefully(s, x)
				return nil
			}
			s.mu.Unlock() // a defer in a loop would allocate
			return err
		}
		s.mu.Unlock()
		if m.ssi.Rollback((*host)(m), x) {
			m.afterFinish(x)
			return nil
		}
		// Somebody else has finished x, or it is being registered: then the
		// tracker knows of it before it is in the shard.
	}
}

// rollback needs the lock of s, x's shard.
func (m *Manager) rollback(s *shard, x core.Xid) error {
	next := x < m.bound() && s.isNext(x)
	if !next && m.status(s, x) != core.Active {
		return m.refusal("rollback", s, x)
	}
	// These two come before the change, so that snapshots need not wait for their cache misses. Nobody else learns of
	// the abort yet: a snapshot in which x is active does not ask for it, and the owner's lookup takes the lock.
	s.fates.Write().aborts.Add(x, *m.pruned.Read())
	m.lowerAborted(x)
	if next {
		s.moveBase(x + m.stride())
		return nil
	}
	s.advance()
	m.take(s, x, x+1)
	s.advance()
	m.check(s)
	return nil
}

// lowerAborted keeps I6. It competes with the rollbacks of other shards, and writes only for the first abort after a
// prune or for one that is out of order.
func (m *Manager) lowerAborted(x core.Xid) {
	for low := m.aborted.Load(); uint64(x) < low; low = m.aborted.Load() {
		if m.aborted.CompareAndSwap(low, uint64(x)) {
			return
		}
	}
}

// refusal returns the error for an x that take has just refused, under the same
// hold of the lock.
func (m *Manager) refusal(op string, s *shard, x core.Xid) error {
	found := m.status(s, x)
	if found == core.Active {
		found = core.Unallocated // it has begun since it was refused
	}
	return core.FinishError(op, x, found)
}

// CommitGroup implements [core.GroupCommitter], holding the lock of every shard that
// contains a member of the group.
func (m *Manager) CommitGroup(xs ...core.Xid) error {
	_, err := m.commit("group commit", core.None, xs)
	for _, x := range xs {
		m.afterFinish(x)
	}
	return err
}

// commit commits xs at one instant, and with them self, which is registered, if it
// is not None. A refusal puts back what was taken out; nobody else saw that. For a
// registered self, it returns the result of [Manager.serialize].
func (m *Manager) commit(op string, self core.Xid, xs []core.Xid) (instant uint64, err error) {
	classes := m.lockOf(self, xs)
	for _, k := range classes {
		m.shards[k].advance() // I4: all are odd before one is even again
	}
	defer func() {
		for _, k := range classes {
			m.shards[k].advance()
			m.check(&m.shards[k])
			m.shards[k].mu.Unlock()
		}
		if err == nil {
			m.waiters.WakeGroup(self, xs)
		}
	}()
	if self != core.None {
		m.take(m.shard(self), self, self+1)
	}
	for i, x := range xs {
		s := m.shard(x)
		free := !s.fates.Read().isRegistered(x)
		if free && m.take(s, x, core.None) {
			continue
		}
		switch {
		case slices.Contains(xs[:i], x):
			err = &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrDuplicate}
		case !free:
			err = registered(op, x)
		default:
			err = m.refusal(op, s, x)
		}
		for _, y := range xs[:i] {
			m.putBack(m.shard(y), y)
		}
		if self != core.None {
			m.putBack(m.shard(self), self)
		}
		return 0, err
	}
	if self == core.None {
		return 0, nil
	}
	return m.serialize(m.shard(self), self), nil
}

// lockOf locks the shards of xs, and of self if it is not None (I7), and returns
// their classes.
func (m *Manager) lockOf(self core.Xid, xs []core.Xid) []int {
	classes := make([]int, 0, 8)
	if self != core.None {
		classes = append(classes, m.class(self))
	}
	for _, x := range xs {
		classes = append(classes, m.class(x))
	}
	slices.Sort(classes)
	classes = slices.Compact(classes)
	for _, k := range classes {
		m.shards[k].mu.Lock()
	}
	return classes
}
