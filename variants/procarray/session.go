package procarray

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A session is a backend that its caller owns, so no mutex protects it. Retain needs only
// procArrayLock shared, and Release clears xmin without a lock, as in PostgreSQL.
//
// A Release that lets a deferred prune run must do both at one instant, under the exclusive lock.
// Only the oldest guard can be that one. So whoever defers a prune watches the oldest session: it
// replaces xmin by a clone (I7). That compare-and-swap competes with the one of Release. If Release
// wins, the prune looks for the next guard. If it loses, Release takes the lock, runs the prunes
// that are ready and watches the next guard.
//
// Scans read only the sessions in Manager.sessions. A session enters that list in Retain (I6). It
// leaves it in Close, or when a scan has found too many without a guard.
type session struct {
	contract.Session
	m      *Manager
	held   *contract.Copy                // what Retain has stored in xmin
	xmin   atomic.Pointer[contract.Copy] // the guard's snapshot, or nil
	seat   sync.Cell[seat]               // the session needs procArrayLock; others need it exclusively
	member member
	_      contract.Pad
}

// A seat is what a session has while it is listed.
type seat struct {
	position int // in Manager.sessions, from 1; 0 if the session is not listed
	cache
}

// Open implements [core.Opener].
func (m *Manager) Open() core.Session {
	s := &session{m: m}
	s.Session = contract.NewSession(&m.frontend, s.finish)
	return s
}

// finish is [Manager.finish] with the session's own place in a group clear. Sharing the body would
// add a call to every commit.
func (s *session) finish(f contract.Finish) (uint64, error) {
	m := s.m
	m.xact.record(&f)
	if !m.procArrayLock.TryLock() {
		return m.groupClear(&s.member, f)
	}
	at, err := m.clear(&f)
	m.procArrayLock.Unlock()
	return at, err
}

// Retain implements [core.Session].
func (s *session) Retain() (snapshot core.Snapshot, err error) {
	self, err := s.StartGuard()
	if err != nil {
		return snapshot, err
	}
	m := s.m
	m.procArrayLock.RLock()
	if s.seat.Read().position == 0 { // I6
		m.procArrayLock.RUnlock()
		return s.enter(self), nil
	}
	next := s.register()
	m.procArrayLock.RUnlock()
	s.held.Fill(&snapshot, self, next)
	return snapshot, nil
}

// enter is the Retain of a session that is not listed. It lists the session and takes the guard in
// one hold of the lock, so that no scan finds the session idle in between.
func (s *session) enter(self core.Xid) (snapshot core.Snapshot) {
	m := s.m
	m.procArrayLock.Lock()
	list := m.sessions.Write()
	*list = append(*list, s)
	s.seat.Write().position = len(*list)
	next := s.register()
	m.procArrayLock.Unlock()
	s.held.Fill(&snapshot, self, next)
	return snapshot
}

// register takes a snapshot, publishes it and returns its bound. It needs procArrayLock.
func (s *session) register() core.Xid {
	s.held = s.m.snapshotData(&s.seat.Write().cache)
	s.xmin.Store(s.held) // I5
	return s.m.PeekNext()
}

// Release implements [core.Session]. It takes no lock unless a prune watches the guard.
func (s *session) Release() error {
	if err := s.EndGuard(); err != nil {
		return err
	}
	if m := s.m; !s.xmin.CompareAndSwap(s.held, nil) { // I7
		m.connections.Exclusively(&m.procArrayLock, func() {
			s.xmin.Store(nil)
			m.settle(m.book.Settle)
		})
	}
	s.held = nil
	return nil
}

// Close implements [core.Session].
func (s *session) Close() {
	s.Shut()
	_ = s.Release() // fails only if there is no guard
	s.m.procArrayLock.Lock()
	if s.seat.Read().position > 0 {
		s.unlist()
	}
	s.m.procArrayLock.Unlock()
}

// unlist moves the last session to the position of s, and frees the cache of s. It needs
// procArrayLock exclusively.
func (s *session) unlist() {
	list, position := s.m.sessions.Write(), s.seat.Read().position
	last := len(*list) - 1
	moved := (*list)[last]
	(*list)[position-1], moved.seat.Write().position = moved, position
	(*list)[last], *s.seat.Write() = nil, seat{}
	if *list = (*list)[:last]; ledger.Oversized(last, cap(*list)) {
		*list = append([]*session(nil), *list...)
	}
}

// unlistIdle needs procArrayLock exclusively, so that no session takes a guard meanwhile (I6).
func (m *Manager) unlistIdle() {
	for i := len(*m.sessions.Read()) - 1; i >= 0; i-- {
		if s := (*m.sessions.Read())[i]; s.xmin.Load() == nil {
			s.unlist()
		}
	}
}

// settle calls run with the instant of the oldest guard, which cannot end meanwhile. It needs every
// connection and procArrayLock, so no guard can start either.
func (m *Manager) settle(run func(oldest uint64) int) (forgotten int) {
	found := m.scanXmins()
	for found.session != nil && !found.session.watch(found.xmin) { // I7
		found = m.scanXmins()
	}
	forgotten = run(found.at)
	if found.session != nil && !m.book.Awaits(found.at) {
		found.session.xmin.Store(found.xmin) // or else overlapping guards would watch each other forever
	}
	if found.crowded {
		m.unlistIdle()
	}
	return forgotten
}

// watch makes the next Release of s take the lock. It reports false if the guard xmin has ended.
func (s *session) watch(xmin *contract.Copy) bool {
	clone := *xmin
	return s.xmin.CompareAndSwap(xmin, &clone)
}
