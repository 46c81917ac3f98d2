package rwmutex

import (
	"cmp"
	"slices"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/internal/waiters"
)

// A Manager keeps its whole state behind one lock: the allocator's bound, the
// active Xids and the aborted Xids. An Xid below the bound that is in neither
// set has committed, so commits and gaps between replayed Xids take no memory.
//
// Begin, commit, abort and the horizon operations take the write lock. So does a
// Snapshot with an owner, which registers itself. Snapshot(None) and Status take
// the read lock. Every operation takes effect while it holds
// the lock, which makes it linearizable. The cost is that commits and snapshots
// wait for each other, and that all threads stall if the lock holder is
// descheduled.
//
// A snapshot copies the active set in O(active). It neither copies nor
// allocates if no transaction is active, if all Xids from the oldest active one
// onwards are active, or if no transaction has finished since the last copy
// (see [view]). Aborted Xids are not copied: a snapshot looks them up in a
// [ledger.Index], without the lock.
//
// AllocateCommitted is one increment under the lock. The package comment
// explains why it uses no pool.
type Manager struct {
	mu    sync.RWMutex
	state sync.Cell[state] // guarded by mu

	recent atomic.Pointer[view] // the last copy; of use while its instant is now

	ssi *ssi.Tracker // guarded by mu, all of it: it has no locks of its own

	_       [128]byte       // keeps writers off the cache line that every lookup reads
	index   [1]ledger.Index // of aborts; all Xids are of one class
	waiters waiters.Table
	_       [128]byte
}

// A state is what the lock guards. Its methods need the lock: for reading, unless
// they say otherwise.
type state struct {
	next   core.Xid // the allocator's bound
	now    uint64   // the instant, see I3
	active ledger.Ascending
	guards ledger.Guards[walk]
	spares ledger.Spares[walk]
	owners ledger.Owners[walk]
	aborts ledger.Aborts
	pins   ledger.Pins

	awaited  bool          // Some transaction has had a waiter, so each finish must look for one.
	untidy   bool          // owners has more than one entry, or one with a copy of the active set
	answered core.Xid      // the largest horizon that was ever answered
	pruned   uint64        // the instant of the last PruneAborted
	deferred ledger.Prunes // those that wait for older guards
}

var (
	_ core.Manager            = (*Manager)(nil)
	_ core.CommittedAllocator = (*Manager)(nil)
	_ core.Retainer           = (*Manager)(nil)
	_ core.Pinner             = (*Manager)(nil)
	_ core.Pruner             = (*Manager)(nil)
	_ core.Recoverer          = (*Manager)(nil)
	_ core.Checkpointer       = (*Manager)(nil)
	_ core.KeyReserver        = (*Manager)(nil)
	_ core.GroupCommitter     = (*Manager)(nil)
	_ core.Serializer         = (*Manager)(nil)
	_ core.Waiter             = (*Manager)(nil)
)

// New returns a manager that has seen no transactions.
func New() *Manager { return With(ssi.Options{}) }

// With returns a manager like New does, but with the given options for serializable
// transactions. The lock counts in the options are ignored.
func With(o ssi.Options) *Manager {
	o.Least = cmp.Or(o.Least, 512) // all marks are in one place
	o.Parts, o.Groups, o.Stripes, o.Unlocked = 1, 1, 1, true
	m := &Manager{ssi: ssi.New(o)}
	s := m.state.Write()
	s.next, s.aborts = 1, ledger.NewAborts(ledger.Class{}, &m.index[0])
	return m
}

// Ordered implements [core.Manager]. It is true, because Xids are allocated
// under the lock.
func (m *Manager) Ordered() bool { return true }

// Begin implements [core.Manager] in O(1), amortised.
func (m *Manager) Begin() core.Xid {
	m.mu.Lock()
	s := m.state.Write()
	x := m.allocate(s)
	s.active.Push(x)
	m.mu.Unlock()
	return x
}

// AllocateCommitted implements [core.CommittedAllocator]: it begins and commits
// at one instant.
func (m *Manager) AllocateCommitted() core.Xid {
	m.mu.Lock()
	s := m.state.Write()
	x := m.allocate(s)
	s.trimOwners()
	s.now++
	m.mu.Unlock()
	return x
}

// allocate needs the lock for writing, and gives it up if it panics.
func (m *Manager) allocate(s *state) core.Xid {
	x := s.next
	if x > core.MaxXid {
		m.mu.Unlock()
		panic(core.ErrExhausted)
	}
	s.next++
	return x
}

// Commit implements [core.Manager] in O(log n) amortised, and in O(1) if x is the
// newest or the oldest active transaction.
func (m *Manager) Commit(x core.Xid) error {
	m.mu.Lock()
	s := m.state.Write()
	if m.ssi.Registered(x) {
		m.mu.Unlock()
		return registered("commit", x)
	}
	if !s.active.Remove(x) {
		defer m.mu.Unlock()
		return core.FinishError("commit", x, s.status(x))
	}
	m.dropBigCopy(s)
	s.trimOwners()
	s.now++
	s.check(x)
	wakes := s.awaited
	m.mu.Unlock()
	if wakes {
		m.waiters.Wake(x)
	}
	return nil
}

// Rollback implements [core.Manager] in O(log n) amortised.
func (m *Manager) Rollback(x core.Xid) (err error) {
	m.mu.Lock()
	if !m.ssi.Rollback((*host)(m), x) {
		err = m.rollback(x)
	}
	wakes := err == nil && m.state.Read().awaited
	m.mu.Unlock()
	if wakes {
		m.waiters.Wake(x)
	}
	return err
}

// rollback needs the lock for writing.
func (m *Manager) rollback(x core.Xid) error {
	s := m.state.Write()
	if !s.active.Remove(x) {
		return core.FinishError("rollback", x, s.status(x))
	}
	m.dropBigCopy(s)
	s.trimOwners()
	s.check(x)
	s.now++
	s.aborts.Add(x, s.pruned)
	return nil
}

// CommitGroup implements [core.GroupCommitter].
func (m *Manager) CommitGroup(xs ...core.Xid) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.commit("group commit", core.None, xs)
}

// commit commits xs at one instant, and with them self, which is registered, if it
// is not None. A refusal puts the members back that were taken out; nobody else saw
// that. It needs the lock for writing.
func (m *Manager) commit(op string, self core.Xid, xs []core.Xid) error {
	s := m.state.Write()
	if self != core.None {
		s.active.Remove(self)
		m.dropBigCopy(s)
	}
	for i, x := range xs {
		free := !m.ssi.Registered(x)
		if free && s.active.Remove(x) {
			m.dropBigCopy(s)
			continue
		}
		var refusal error
		switch {
		case slices.Contains(xs[:i], x):
			refusal = &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrDuplicate}
		case !free:
			refusal = registered(op, x)
		default:
			refusal = core.FinishError(op, x, s.status(x))
		}
		for _, y := range xs[:i] {
			s.active.Insert(y)
		}
		if self != core.None {
			s.active.Insert(self)
		}
		return refusal
	}
	s.trimOwners()
	s.now++
	if s.awaited {
		m.waiters.WakeGroup(self, xs)
	}
	return nil
}

// Status implements [core.Manager] in O(log n).
func (m *Manager) Status(x core.Xid) core.Status {
	m.mu.RLock()
	status := m.state.Read().status(x)
	m.mu.RUnlock()
	return status
}

// status: nothing is ever Reserved, since nothing is set aside.
func (s *state) status(x core.Xid) core.Status {
	switch {
	case x >= s.next:
		return core.Unallocated
	case s.active.Has(x):
		return core.Active
	case s.aborts.Aborted(x):
		return core.Aborted
	}
	return core.Committed
}

// OldestActive implements [core.Manager] in O(1).
func (m *Manager) OldestActive() (oldest core.Xid, ok bool) {
	m.mu.RLock()
	if a := &m.state.Read().active; a.Len() > 0 {
		oldest, ok = a.Min(), true
	}
	m.mu.RUnlock()
	return oldest, ok
}

// PeekNext implements [core.Manager].
func (m *Manager) PeekNext() core.Xid {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.state.Read().next
}

// ObserveCommitted implements [core.Recoverer] in O(log n). The Xids that it skips
// need no record, because an Xid below the bound that is neither active nor aborted
// counts as committed.
func (m *Manager) ObserveCommitted(x core.Xid) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state.Write()
	found := s.status(x)
	switch {
	case x > core.MaxXid:
		return &core.XidError{Op: "observe committed", Xid: x, Status: found, Err: core.ErrXidRange}
	case found == core.Unallocated:
		s.next = x + 1
		s.now++
	case found != core.Committed:
		return &core.XidError{Op: "observe committed", Xid: x, Status: found, Err: core.ErrNotCommitted}
	}
	return nil
}

// ReservesUniqueKey implements [core.KeyReserver].
func (m *Manager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s := m.state.Read()
	if s.status(xmin) == core.Aborted {
		return false
	}
	if xmax == core.None {
		return true
	}
	deleter := s.status(xmax)
	return deleter != core.Committed && (deleter == core.Aborted || !own.Has(xmax))
}

// CheckpointExcluded implements [core.Checkpointer] in O(active + aborted).
func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	s := m.state.Read()
	return s.next, s.excluded()
}

// CheckpointProjection implements [core.Checkpointer]. Like OldestRequired, it
// takes the write lock.
func (m *Manager) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state.Write()
	return s.next, s.excluded(), s.answer()
}

func (s *state) excluded() core.XidSet {
	set := make(core.XidSet, 0, s.active.Len()+s.aborts.Len())
	set = s.active.AppendTo(set)
	set = s.aborts.AppendTo(set)
	slices.Sort(set) // two ascending runs
	return set
}

// check looks at I1 and I2 around x, which has just been taken out of active.
func (s *state) check(x core.Xid) {
	if !invariants.Enabled {
		return
	}
	a := &s.active
	if a.Has(x) || s.aborts.Has(x) || a.Len() > 1 && a.Min() >= a.Max() || a.Len() > 0 && a.Max() >= s.next {
		panic("rwmutex: the active set is unsorted or has a duplicate xid")
	}
}
