package sharded

import (
	"math/bits"
	"runtime"
	"slices"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Manager partitions transaction state into shards, each with its own lock
// and cache lines. The shard of x is x modulo the number of shards.
//
// # Begin
//
// A sharded design must avoid this race: an Xid is allocated but not yet in its
// shard, so a snapshot treats it as finished. Here Begin inserts nothing. A
// shard lists active Xids only below its frontier, and every allocated Xid at
// or above the frontier is implicitly active (I1). Begin is one atomic
// increment, so it takes no lock and its Xids are ordered (I3). When an Xid
// beyond the frontier finishes, the frontier advances and the shard lists the
// active Xids that it passes. An Xid that finishes before any later Xid of its
// shard is never listed.
//
// # Snapshots
//
// A snapshot locks every shard in ascending order, reads next, reads the
// shards, and unlocks. While it holds all locks, no transaction finishes (I1),
// and new transactions get Xids at or above the bound that it read (I3). It
// therefore sees a consistent cut: the state at the instant when it read next.
// Reading next before taking the last lock would be wrong: x could begin and
// commit in between, followed by the commit of an older y. Then x would be
// invisible, being above the bound, while the later commit y is visible. The
// same applies to every operation that reads the whole state.
//
// Begin takes effect at its increment. Commit, Rollback and Status take effect
// while they hold their shard's lock, so no snapshot can read the shards at that
// time. Status compares x with next under the lock; next only grows (I3), so
// Unallocated is correct at the instant of that comparison. AllocateCommitted is a
// Begin and a Commit. CommitGroup and ReservesUniqueKey lock all the shards that they
// touch.
//
// # Snapshot reuse
//
// A cut stays valid until a transaction finishes. If two snapshots are taken with no
// commit or abort in between, the second one publishes its cut for reuse. Later
// snapshots read next and then every shard's version, and take no lock if the
// versions add up to the cut's sum. Versions only grow (I5), so an equal sum means
// that no version changed between the cut and the read of next, which is the
// snapshot's instant. This is a double collect whose first pass was made by an
// earlier snapshot. A double collect of the sets themselves would require reading
// them during writes, and could retry forever.
//
// # Blocking
//
// Begin and PeekNext never wait. A commit or abort waits for its shard.
// Snapshots, horizons and checkpoints wait for every shard and block all
// commits and aborts while they run, which is the main cost of this design.
type Manager struct {
	_       [line]byte
	next    atomic.Uint64 // the allocator's bound, or more once it is exhausted
	_       [line]byte
	shards  []shard
	indexes []ledger.Index       // of the shards' aborts, by class; read without locks
	shift   uint                 // log2 of their number
	recent  atomic.Pointer[view] // a copy of a quiet phase, or nil
	_       [line]byte

	cuts sync.Cell[cuts] // guarded by all shards' locks: written with every one of them held

	horizon sync.Mutex        // I6: before the shards
	claims  sync.Cell[claims] // guarded by horizon

	ssi *ssi.Tracker // its locks come before horizon
}

// The cuts so far, as far as they matter to the next.
type cuts struct {
	now    uint64 // I4: the instant
	quiet  uint64 // the sum of the versions at the last one
	pruned uint64 // the instant of the last PruneAborted

	// For Counters.
	taken, copied, listed uint64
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
)

// New returns an empty manager with GOMAXPROCS shards, rounded up to a power of
// two.
func New() *Manager { return NewShards(runtime.GOMAXPROCS(0)) }

// NewShards returns a manager with n shards, rounded up to a power of two and
// at least 1. More shards let more commits run in parallel, but a snapshot
// locks all of them.
func NewShards(n int) *Manager { return With(n, ssi.Options{}) }

// With returns a manager like NewShards does, but with the given options for
// serializable transactions.
func With(n int, o ssi.Options) *Manager {
	m := &Manager{ssi: ssi.New(o), shift: uint(bits.Len(uint(max(n, 1) - 1)))}
	m.shards = make([]shard, 1<<m.shift)
	m.indexes = make([]ledger.Index, len(m.shards), max(len(m.shards), line/8)) // whole cache lines
	m.next.Store(1)
	for k := range m.shards {
		f := m.shards[k].fates.Write()
		f.frontier = m.after(k, 1)
		f.aborts = ledger.NewAborts(ledger.Class{Shift: m.shift, Rest: core.Xid(k)}, &m.indexes[k])
	}
	return m
}

func (m *Manager) stride() core.Xid        { return core.Xid(len(m.shards)) }
func (m *Manager) class(x core.Xid) int    { return int(x & (m.stride() - 1)) }
func (m *Manager) shard(x core.Xid) *shard { return &m.shards[m.class(x)] }
func (m *Manager) bound() core.Xid         { return min(core.Xid(m.next.Load()), core.MaxXid+1) }

// after returns the first Xid of class k at or above x.
func (m *Manager) after(k int, x core.Xid) core.Xid {
	return x + (core.Xid(k)-x)&(m.stride()-1)
}

// lock locks every shard (I6).
func (m *Manager) lock() {
	for k := range m.shards {
		m.shards[k].mu.Lock()
	}
}

func (m *Manager) unlock() {
	for k := range m.shards {
		m.shards[k].mu.Unlock()
	}
}

// tick starts a new instant, and needs every lock (I4).
func (m *Manager) tick() uint64 {
	c := m.cuts.Write()
	c.now++
	return c.now
}

// Ordered implements [core.Manager]. It is true, because Xids come from one
// counter.
func (m *Manager) Ordered() bool { return true }

// Begin implements [core.Manager] with one fetch-and-add, so it is wait-free.
func (m *Manager) Begin() core.Xid {
	x := core.Xid(m.next.Add(1) - 1)
	if x > core.MaxXid {
		panic(core.ErrExhausted) // next goes on growing; it has 2^63 to go
	}
	return x
}

// AllocateCommitted implements [core.CommittedAllocator] as a Begin followed by a
// Commit. It retries if another caller guessed the xid and finished it first.
func (m *Manager) AllocateCommitted() core.Xid {
	for {
		x := m.Begin()
		s := m.shard(x)
		s.mu.Lock()
		f := s.fates.Write()
		ok := !f.isRegistered(x) && m.take(f, x)
		s.touch()
		s.mu.Unlock()
		if ok {
			return x
		}
	}
}

// Commit implements [core.Manager] in O(log n) amortised, where n is the number of
// active Xids in the shard of x. It takes O(1) if no later Xid of that shard has
// finished.
func (m *Manager) Commit(x core.Xid) error {
	s := m.shard(x)
	s.mu.Lock()
	f := s.fates.Write()
	if f.registered.Len() > 0 && f.registered.Has(x) { // isRegistered, without a call under the lock
		s.mu.Unlock()
		return registered("commit", x)
	}
	if !m.take(f, x) {
		defer s.mu.Unlock()
		return m.refusal("commit", f, x)
	}
	s.touch()
	m.check(f)
	s.mu.Unlock()
	return nil
}

// Rollback implements [core.Manager] in O(log n) amortised.
func (m *Manager) Rollback(x core.Xid) error {
	s := m.shard(x)
	for {
		s.mu.Lock()
		if !s.fates.Read().isRegistered(x) {
			err := m.rollback(s, x)
			s.mu.Unlock() // a defer in a loop would allocate
			return err
		}
		s.mu.Unlock()
		if m.ssi.Rollback((*host)(m), x) {
			return nil
		}
		// Somebody else has finished x, or it is being registered: then the
		// tracker knows of it before it is in the shard.
	}
}

// rollback needs the lock of s, x's shard.
func (m *Manager) rollback(s *shard, x core.Xid) error {
	f := s.fates.Write()
	if !m.take(f, x) {
		return m.refusal("rollback", f, x)
	}
	f.aborts.Add(x, m.cuts.Read().pruned)
	s.touch()
	m.check(f)
	return nil
}

// refusal returns the error for an x that take has just refused, under the same
// hold of the lock.
func (m *Manager) refusal(op string, f *fates, x core.Xid) error {
	found := m.status(f, x)
	if found == core.Active {
		found = core.Unallocated // it has begun since it was refused
	}
	return core.FinishError(op, x, found)
}

// CommitGroup implements [core.GroupCommitter], holding the lock of every shard that
// contains a member of the group.
func (m *Manager) CommitGroup(xs ...core.Xid) error {
	if len(xs) == 0 {
		return nil // without a lock the cuts may not be read
	}
	_, err := m.commit("group commit", core.None, xs)
	return err
}

// commit commits xs at one instant, and with them self, which is registered, if it
// is not None. A refusal puts back what was taken out; nobody else saw that. It
// returns the first instant whose snapshots include them.
func (m *Manager) commit(op string, self core.Xid, xs []core.Xid) (instant uint64, err error) {
	classes := m.lockOf(self, xs)
	defer func() {
		for _, k := range classes {
			m.shards[k].mu.Unlock()
		}
	}()
	instant = m.cuts.Read().now + 1 // I4: after the last cut, before the next
	if self != core.None {
		m.take(m.shard(self).fates.Write(), self)
	}
	for i, x := range xs {
		f := m.shard(x).fates.Write()
		free := !f.isRegistered(x)
		if free && m.take(f, x) {
			continue
		}
		switch {
		case slices.Contains(xs[:i], x):
			err = &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrDuplicate}
		case !free:
			err = registered(op, x)
		default:
			err = m.refusal(op, f, x)
		}
		for _, y := range xs[:i] {
			m.shard(y).fates.Write().active.Insert(y)
		}
		if self != core.None {
			m.shard(self).fates.Write().active.Insert(self)
		}
		return instant, err
	}
	if self != core.None {
		m.shard(self).fates.Write().registered.Remove(self)
	}
	for _, k := range classes {
		m.shards[k].touch()
	}
	return instant, nil
}

// lockOf locks the shards of xs, and of self if it is not None (I6), and returns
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

// Status implements [core.Manager] in O(log n), under the lock of one shard.
func (m *Manager) Status(x core.Xid) core.Status {
	s := m.shard(x)
	s.mu.Lock()
	status := m.status(s.fates.Read(), x)
	s.mu.Unlock()
	return status
}

// OldestActive implements [core.Manager]: O(shards), under all locks.
func (m *Manager) OldestActive() (core.Xid, bool) {
	m.lock()
	bound := m.bound()
	x := m.oldestActive(bound)
	m.unlock()
	if x < bound {
		return x, true
	}
	return core.None, false
}

// oldestActive returns the smallest active Xid, or bound: next, read with every
// lock held.
func (m *Manager) oldestActive(bound core.Xid) core.Xid {
	oldest := bound
	for k := range m.shards {
		oldest = min(oldest, m.shards[k].fates.Read().oldest(bound))
	}
	return oldest
}

// PeekNext implements [core.Manager]: one load.
func (m *Manager) PeekNext() core.Xid { return m.bound() }

// ObserveCommitted implements [core.Recoverer] in O(shards + active), under all
// locks. The Xids that it skips need no record. But each shard's frontier (see
// [Manager]) advances past them, so the shard must list the active Xids below them.
// It retries one compare-and-swap for each concurrent Begin. No transaction can
// finish meanwhile, so a thread that runs one transaction at a time causes at most
// one retry.
func (m *Manager) ObserveCommitted(x core.Xid) error {
	refuse := func(s core.Status, err error) error {
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: err}
	}
	if x > core.MaxXid {
		return refuse(core.Unallocated, core.ErrXidRange)
	}
	m.lock()
	defer m.unlock()
	bound := m.bound()
	if x >= bound {
		// A snapshot without locks that sees the new bound must find that the
		// versions have moved too, or it hides the gap from those who see that
		// it has been allocated.
		m.touch()
	}
	for ; x >= bound; bound = m.bound() {
		// Begins go on, and take effect before this instant or after it.
		if m.next.CompareAndSwap(uint64(bound), uint64(x+1)) {
			m.skip(bound, x+1)
			return nil
		}
	}
	if s := m.status(m.shard(x).fates.Read(), x); s != core.Committed {
		return refuse(s, core.ErrNotCommitted)
	}
	return nil
}

// skip makes the gap from bound to end, which nobody has begun, committed. It
// needs every lock.
func (m *Manager) skip(bound, end core.Xid) {
	for k := range m.shards {
		s := &m.shards[k]
		f := s.fates.Write()
		m.extend(f, bound)
		f.frontier = m.after(k, end)
	}
}

// ReservesUniqueKey implements [core.KeyReserver], under the locks of one or
// two shards.
func (m *Manager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	if xmax == core.None {
		return m.Status(xmin) != core.Aborted
	}
	lo, hi := m.class(xmin), m.class(xmax)
	if lo > hi {
		lo, hi = hi, lo
	}
	m.shards[lo].mu.Lock()
	defer m.shards[lo].mu.Unlock()
	if lo != hi {
		m.shards[hi].mu.Lock()
		defer m.shards[hi].mu.Unlock()
	}
	if m.status(m.shard(xmin).fates.Read(), xmin) == core.Aborted {
		return false
	}
	deleter := m.status(m.shard(xmax).fates.Read(), xmax)
	return deleter != core.Committed && (deleter == core.Aborted || !own.Has(xmax))
}

// CheckpointExcluded implements [core.Checkpointer], under all locks: O(n log
// n) for n active and aborted Xids.
func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
	m.lock()
	defer m.unlock()
	next := m.bound()
	return next, m.excluded(next)
}

// CheckpointProjection implements [core.Checkpointer].
func (m *Manager) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	m.lock()
	defer m.unlock()
	next := m.bound()
	return next, m.excluded(next), m.answer(next)
}

// excluded needs every lock; next was read under them.
func (m *Manager) excluded(next core.Xid) core.XidSet {
	set := core.XidSet{}
	for k := range m.shards {
		f := m.shards[k].fates.Read()
		set = f.active.AppendTo(set)
		for x := f.frontier; x < next; x += m.stride() {
			set = append(set, x)
		}
		set = f.aborts.AppendTo(set)
	}
	slices.Sort(set)
	return set
}

// check looks at I2 where it is cheap to.
func (m *Manager) check(f *fates) {
	if !invariants.Enabled {
		return
	}
	a := &f.active
	if n := a.Len(); n > 0 && a.Max() >= f.frontier || n > 1 && a.Min() >= a.Max() || f.frontier > m.bound()+m.stride() {
		panic("sharded: a frontier is below a listed active xid, or above the allocator's bound")
	}
	if _, hi := f.aborts.Bounds(); hi >= f.frontier {
		panic("sharded: an aborted xid is beyond the frontier")
	}
}
