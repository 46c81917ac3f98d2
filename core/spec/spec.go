// Package spec is the sequential specification of a snapshot manager, written
// for clarity with plain maps and no locks. Implementations are checked against
// it.
//
// Time is a counter of instants that advances at every event. The specification
// stores three instants per transaction: when it began, when it ended, and when
// it started to count as committed. All results are derived from these.
package spec

import (
	"maps"
	"slices"

	"xidlab/core"
)

// A Manager implements [core.Manager] and every capability. It is not safe for
// concurrent use.
type Manager struct {
	now      uint64   // the latest instant
	next     core.Xid // the allocator's bound
	txs      map[core.Xid]*tx
	begun    []*tx // the values of txs, because scanning a map is slow
	observed []gap
	givenUp  map[core.Xid]uint64 // when
	pins     map[core.Xid]int
	guards   map[uint64]*view // by token
	tokens   uint64

	answered core.Xid // the largest horizon ever answered
	floor    core.Xid // the last one, or what was pinned below it since
	reached  core.Xid // the largest that could have been answered, see MayRefuse
	forgot   uint64   // the instant when PruneAborted last forgot something
	deferred []prune  // prunes that wait for older guards

	collapses bool   // see LetCollapse
	collapsed uint64 // what was collapsible when one snapshot less was protected

	rule       rule // by which commits are refused
	serials    map[core.Xid]*serial
	registered uint64 // how many ever
	lingers    bool   // see LetLinger
	lingering  map[core.Xid]*serial
}

// A tx is a transaction that was handed out. Instant 0 is "not yet".
type tx struct {
	xid          core.Xid
	began, ended uint64
	aborted      bool
	committed    uint64 // when it committed, or was forgotten after an abort
	first        *view  // of its first Snapshot, or nil
}

// A gap is a range of xids, both ends included, that was observed as committed.
type gap struct {
	from, to core.Xid
	at       uint64
}

type prune struct {
	below core.Xid
	at    uint64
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

// New returns a manager that has seen no transactions.
func New() *Manager {
	return &Manager{
		next:    1,
		txs:     map[core.Xid]*tx{},
		pins:    map[core.Xid]int{},
		guards:  map[uint64]*view{},
		rule:    exact,
		serials: map[core.Xid]*serial{},
	}
}

func (m *Manager) tick() uint64 { m.now++; return m.now }

func (m *Manager) Ordered() bool      { return true }
func (m *Manager) PeekNext() core.Xid { return m.next }

func (m *Manager) Begin() core.Xid {
	x := m.allocate()
	m.BeginAs(x)
	return x
}

func (m *Manager) AllocateCommitted() core.Xid {
	x := m.allocate()
	m.AllocateCommittedAs(x)
	return x
}

func (m *Manager) allocate() core.Xid {
	if m.next > core.MaxXid {
		panic(core.ErrExhausted)
	}
	return m.next
}

// BeginAs begins a transaction like Begin, but with the Xid x that an implementation
// chose; an unordered manager may choose any unused Xid. It reports whether x is a
// valid choice. Unused xids below x become Reserved.
func (m *Manager) BeginAs(x core.Xid) bool {
	if s := m.Status(x); x > core.MaxXid || s != core.Unallocated && s != core.Reserved {
		return false
	}
	m.next = max(m.next, x+1)
	m.txs[x] = &tx{xid: x, began: m.tick()}
	m.begun = append(m.begun, m.txs[x])
	return true
}

// AllocateCommittedAs works like AllocateCommitted, but with the Xid x that an
// implementation chose; see BeginAs.
func (m *Manager) AllocateCommittedAs(x core.Xid) bool {
	if !m.BeginAs(x) {
		return false
	}
	m.finish(m.txs[x], m.now, false)
	return true
}

// Reserve moves the allocator's bound up to next, as an implementation does when it
// reserves a block of xids. The xids in between are Reserved until BeginAs or
// AllocateCommittedAs names them. A next below the bound changes nothing.
//
// After ObserveCommitted has moved the bound, only a Begin or an AllocateCommitted may
// reserve xids. The caller checks that, since it knows which calls are under way.
func (m *Manager) Reserve(next core.Xid) { m.next = max(m.next, next) }

// GiveUp discards the reserved xid x, as an implementation may. From now on x is
// never handed out, counts as committed, and does not hold back the horizon. It
// reports whether x was Reserved.
func (m *Manager) GiveUp(x core.Xid) bool {
	if m.Status(x) != core.Reserved {
		return false
	}
	m.giveUpAt(x, m.tick())
	return true
}

func (m *Manager) giveUpAt(x core.Xid, at uint64) {
	if m.givenUp == nil {
		m.givenUp = map[core.Xid]uint64{}
	}
	m.givenUp[x] = at
}

// HadReserved corrects m after an ObserveCommitted. That call marks a gap of
// unallocated xids as committed, but the implementation may turn out to have reserved
// some of them before. HadReserved finds the gap that contains x or ends just below
// x, and makes its xids below x Reserved. If this covers the whole gap, m treats the
// observed xid as a reserved xid that was discarded.
func (m *Manager) HadReserved(x core.Xid) {
	for i, g := range m.observed {
		if g.from < x && x <= g.to+1 {
			if m.observed[i].from = x; x > g.to {
				m.observed = slices.Delete(m.observed, i, i+1)
				m.giveUpAt(g.to, g.at)
			}
			return
		}
	}
}

func (m *Manager) finish(t *tx, at uint64, aborted bool) {
	t.ended, t.aborted = at, aborted
	if !aborted {
		t.committed = at
	}
}

func (m *Manager) Commit(x core.Xid) error {
	if s := m.Status(x); s != core.Active {
		return core.FinishError("commit", x, s)
	}
	if m.IsRegistered(x) {
		return &core.XidError{Op: "commit", Xid: x, Status: core.Active, Err: core.ErrRegistered}
	}
	m.finish(m.txs[x], m.tick(), false)
	return nil
}

func (m *Manager) Rollback(x core.Xid) error {
	if s := m.Status(x); s != core.Active {
		return core.FinishError("rollback", x, s)
	}
	m.finish(m.txs[x], m.tick(), true)
	m.forgetSerial(x)
	return nil
}

func (m *Manager) CommitGroup(xs ...core.Xid) error {
	if err := m.mayGroup("group commit", xs); err != nil {
		return err
	}
	at := m.tick()
	for _, x := range xs {
		m.finish(m.txs[x], at, false)
	}
	return nil
}

// mayGroup returns why op must not commit xs together, if it must not.
func (m *Manager) mayGroup(op string, xs []core.Xid) error {
	seen := map[core.Xid]bool{}
	for _, x := range xs {
		s := m.Status(x)
		switch {
		case s != core.Active:
			return core.FinishError(op, x, s)
		case m.IsRegistered(x):
			return &core.XidError{Op: op, Xid: x, Status: s, Err: core.ErrRegistered}
		case seen[x]:
			return &core.XidError{Op: op, Xid: x, Status: s, Err: core.ErrDuplicate}
		}
		seen[x] = true
	}
	return nil
}

func (m *Manager) Status(x core.Xid) core.Status {
	t := m.txs[x]
	switch {
	case x == core.None || m.observedAt(x) != 0:
		return core.Committed
	case x >= m.next:
		return core.Unallocated
	case t == nil:
		return core.Reserved
	case t.committed != 0:
		return core.Committed
	case t.ended != 0:
		return core.Aborted
	}
	return core.Active
}

// observedAt returns the instant when x was observed in a gap or given up, or 0.
func (m *Manager) observedAt(x core.Xid) uint64 {
	for _, g := range m.observed {
		if g.from <= x && x <= g.to {
			return g.at
		}
	}
	return m.givenUp[x]
}

func (m *Manager) OldestActive() (core.Xid, bool) {
	least := core.None
	for _, t := range m.begun {
		if t.ended == 0 && (least == core.None || t.xid < least) {
			least = t.xid
		}
	}
	return least, least != core.None
}

// xids returns the transactions for which keep is true, ascending.
func (m *Manager) xids(keep func(core.Xid, *tx) bool) core.XidSet {
	var set core.XidSet
	for _, t := range m.begun {
		if keep(t.xid, t) {
			set = append(set, t.xid)
		}
	}
	slices.Sort(set)
	return set
}

func oldest(set core.XidSet) (core.Xid, bool) {
	if len(set) == 0 {
		return core.None, false
	}
	return slices.Min(set), true
}

func (m *Manager) ObserveCommitted(x core.Xid) error {
	s := m.Status(x)
	switch {
	case x > core.MaxXid:
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrXidRange}
	case s == core.Unallocated:
		m.observed = append(m.observed, gap{m.next, x, m.tick()})
		m.next = x + 1
	case s == core.Reserved: // the caller discards the reserved xids below x, with GiveUp
		m.observed = append(m.observed, gap{x, x, m.tick()})
	case s != core.Committed:
		return &core.XidError{Op: "observe committed", Xid: x, Status: s, Err: core.ErrNotCommitted}
	}
	return nil
}

func (m *Manager) CheckpointExcluded() (core.Xid, core.XidSet) {
	var excluded core.XidSet
	for x := core.Xid(1); x < m.next; x++ {
		if i := slices.IndexFunc(m.observed, func(g gap) bool { return g.from == x }); i >= 0 {
			x = m.observed[i].to
			continue
		}
		if m.Status(x) != core.Committed {
			excluded = append(excluded, x)
		}
	}
	return m.next, excluded
}

func (m *Manager) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	next, excluded := m.CheckpointExcluded()
	cutoff, _ := m.OldestRequired()
	return next, excluded, cutoff
}

func (m *Manager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	deleter := m.Status(xmax)
	switch {
	case m.Status(xmin) == core.Aborted:
		return false
	case xmax == core.None:
		return true
	case deleter == core.Committed:
		return false
	}
	return !own.Has(xmax) || deleter == core.Aborted
}

func (m *Manager) Pin(x core.Xid) error {
	if x > core.MaxXid {
		return &core.XidError{Op: "pin", Xid: x, Status: m.Status(x), Err: core.ErrXidRange}
	}
	m.reached = max(m.reached, m.Required()) // the only event that lowers it
	if x != core.None {
		m.pins[x]++
		m.floor = min(m.floor, x)
	}
	return nil
}

func (m *Manager) Unpin(x core.Xid) {
	if m.pins[x]--; m.pins[x] <= 0 {
		delete(m.pins, x)
	}
}

func (m *Manager) PinCount(x core.Xid) int { return m.pins[x] }

func (m *Manager) OldestPinned() (core.Xid, bool) {
	return oldest(slices.Collect(maps.Keys(m.pins)))
}
