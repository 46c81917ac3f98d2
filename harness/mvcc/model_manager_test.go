package mvcc

import "xidlab/core"

// A relay stands between the stores of the model test and a real manager. It lets the test run other work before and
// after each call, counts what is open, and adds an offset to all CSNs.
type relay struct {
	pause  func(locked bool) // locked says that the store holds a lock which a vacuum needs
	offset uint64
	order  core.Sequencer   // or nil
	lister core.GuardLister // or nil

	guards, sessions int
}

type capable interface {
	core.Manager
	core.Retainer
	core.Pruner
	core.Pinner
	core.KeyReserver
	core.GroupCommitter
	core.Serializer
}

func (r *relay) wrap(m core.Manager) core.Manager {
	if r.order, r.lister = core.SequencerOf(m), core.GuardListerOf(m); r.order == nil {
		r.offset = 0 // the stamps would need it too
	}
	if only, ok := core.AsSessionsOnly(m); ok {
		return core.SessionsOnly{Design: relayedDesign{r, only.Design}}
	}
	return relayedManager{r, m.(capable)}
}

// call and lockedCall pause now, and again in the function that they return.
func (r *relay) call() func()       { r.pause(false); return func() { r.pause(false) } }
func (r *relay) lockedCall() func() { r.pause(true); return func() { r.pause(true) } }

func (r *relay) Sequences(core.Sequencer) bool { return r.order != nil }

func (r *relay) OldestCSN() uint64 {
	defer r.lockedCall()()
	return r.order.OldestCSN() + r.offset
}

func (r *relay) Lists(core.GuardLister) bool { return r.lister != nil }

func (r *relay) GuardCSNs() (csns []uint64, from uint64) {
	defer r.lockedCall()()
	csns, from = r.lister.GuardCSNs()
	for i := range csns {
		csns[i] += r.offset
	}
	return csns, from + r.offset
}

func (r *relay) CommitCSN(s core.Session, x core.Xid) uint64 {
	defer r.call()()
	if s != nil {
		s = s.(relayedSession).inner
	}
	if csn := r.order.CommitCSN(s, x); csn != 0 {
		return csn + r.offset
	}
	return 0
}

// A shiftedView answers at the manager's own instant.
type shiftedView struct {
	core.View
	at uint64
}

func (v shiftedView) Lookup(x core.Xid, _ uint64) (bool, error) { return v.View.Lookup(x, v.at) }
func (v shiftedView) RolledBack(x core.Xid, _ uint64) (bool, error) {
	return v.View.RolledBack(x, v.at)
}

func (r *relay) shifted(s core.Snapshot) core.Snapshot {
	view, owner, low, high, at := s.Parts()
	return core.NewSnapshot(shiftedView{view, at}, owner, low, high, at+r.offset)
}

type relayedGuard struct {
	*relay
	inner core.Guard
}

func (r *relay) guard(g core.Guard) core.Guard {
	r.guards++
	return core.NewGuard(r.shifted(g.Snapshot), relayedGuard{r, g}, 0)
}

func (g relayedGuard) Release(uint64) bool {
	defer g.call()()
	g.guards--
	return g.inner.Release()
}

type relayedManager struct {
	*relay
	capable
}

func (m relayedManager) Collapses() bool               { return core.Collapses(m.capable) }
func (m relayedManager) Pin(x core.Xid) error          { defer m.call()(); return m.capable.Pin(x) }
func (m relayedManager) Unpin(x core.Xid)              { defer m.call()(); m.capable.Unpin(x) }
func (m relayedManager) Open() core.Session            { return m.session(core.Open(m.capable)) }
func (m relayedManager) Begin() core.Xid               { defer m.call()(); return m.capable.Begin() }
func (m relayedManager) Commit(x core.Xid) error       { defer m.call()(); return m.capable.Commit(x) }
func (m relayedManager) Rollback(x core.Xid) error     { defer m.call()(); return m.capable.Rollback(x) }
func (m relayedManager) Status(x core.Xid) core.Status { defer m.call()(); return m.capable.Status(x) }
func (m relayedManager) PruneAborted(x core.Xid) int {
	defer m.call()()
	return m.capable.PruneAborted(x)
}
func (m relayedManager) Retain(x core.Xid) core.Guard {
	defer m.call()()
	return m.guard(m.capable.Retain(x))
}

func (m relayedManager) OldestRequired() (core.Xid, bool) {
	defer m.call()()
	return m.capable.OldestRequired()
}

func (m relayedManager) CommitGroup(xs ...core.Xid) error {
	defer m.call()()
	return m.capable.CommitGroup(xs...)
}

func (m relayedManager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	defer m.lockedCall()()
	if max(xmin, xmax) >= m.PeekNext() {
		panic("ReservesUniqueKey gets a mark that is no xid")
	}
	return m.capable.ReservesUniqueKey(xmin, xmax, own)
}

func (m relayedManager) RetainSnapshot(s core.Snapshot) (core.Guard, error) {
	defer m.call()()
	view, owner, low, high, _ := s.Parts()
	if v, ok := view.(shiftedView); ok {
		s = core.NewSnapshot(v.View, owner, low, high, v.at)
	}
	g, err := m.capable.RetainSnapshot(s)
	if err != nil {
		return g, err
	}
	return m.guard(g), nil
}

func (m relayedManager) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	defer m.call()()
	s, err := m.capable.BeginSerializable(x)
	return m.shifted(s), err
}

func (m relayedManager) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	defer m.call()()
	return m.capable.CommitSerializable(x, w, subs...)
}

type relayedDesign struct {
	*relay
	inner core.SessionManager
}

func (d relayedDesign) Horizon() core.Xid { defer d.call()(); return d.inner.Horizon() }

func (d relayedDesign) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return d.session(d.inner.Open(func(x, stamp core.Xid) { defer d.call()(); writeBack(x, stamp) }))
}

type relayedSession struct {
	*relay
	inner core.Session
}

func (r *relay) session(s core.Session) core.Session {
	r.sessions++
	return relayedSession{r, s}
}

func (s relayedSession) Begin() (core.Xid, error) { defer s.call()(); return s.inner.Begin() }
func (s relayedSession) Commit() error            { defer s.call()(); return s.inner.Commit() }
func (s relayedSession) Rollback() error          { defer s.call()(); return s.inner.Rollback() }
func (s relayedSession) Release() error           { defer s.call()(); s.guards--; return s.inner.Release() }
func (s relayedSession) Close()                   { defer s.call()(); s.sessions--; s.inner.Close() }

func (s relayedSession) Retain() (core.Snapshot, error) {
	defer s.call()()
	snap, err := s.inner.Retain()
	wantError(err, nil)
	s.guards++
	return s.shifted(snap), nil
}
