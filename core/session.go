package core

import (
	"errors"
	"reflect"
)

// A Session is the handle of one connection. It has at most one transaction and one guard, which
// begin and end in any order. One goroutine at a time may use it.
//
// Each method has the effect of the manager's method of the same name, so sessions and plain
// calls can be mixed. In particular, any goroutine may finish the session's transaction through
// the manager, for example with CommitGroup or CommitSerializable. A session with neither a
// transaction nor a guard does not hold back the horizon or the reclamation of memory.
//
// A call that returns an error has changed nothing.
type Session interface {
	// Begin starts the session's transaction. Errors: ErrBusy if the previous one is still
	// active, ErrClosed. It panics like [Manager.Begin].
	Begin() (Xid, error)

	// Commit commits the session's transaction. Its errors are those of [Manager.Commit]:
	// ErrNotActive if the session has no active transaction. It does not release the guard.
	Commit() error

	// Rollback aborts the session's transaction. Its errors are those of [Manager.Rollback].
	Rollback() error

	// Retain takes a snapshot and makes it the session's guard, as [Retainer.Retain] does. The
	// snapshot is valid until Release. Its owner is the session's transaction, if that is active;
	// [Snapshot.WithOwner] adds one that begins later. Errors: ErrBusy if the session has a
	// guard, ErrClosed.
	Retain() (Snapshot, error)

	// Release ends the session's guard. Error: ErrNoGuard.
	Release() error

	// Close rolls back the transaction and releases the guard, if the session has them. Further
	// calls of Close do nothing. Until Close, the manager may keep the session in memory.
	Close()
}

// Errors that report the misuse of a [Session].
var (
	ErrBusy    = errors.New("the session is busy; finish its transaction before Begin, and release its guard before Retain")
	ErrNoGuard = errors.New("the session has no guard; call Retain before Release")
	ErrClosed  = errors.New("the session is closed; open a new one")
)

// An Opener keeps state for each connection, such as a block of xids or a cached snapshot.
//
// Implement it only if that makes your design faster. Start from a copy of plainSession in session.go, with the
// exported methods of [Guard] in place of its fields. The sessions must behave exactly like that one. These cases are
// easy to miss:
//
//   - Another goroutine can finish the session's transaction through the manager. Begin returns ErrBusy only if the
//     previous transaction is still active, so it must look that status up.
//   - The Release of the last older guard carries a deferred prune out. If Release takes no lock, it can race with
//     PruneAborted, and each call may expect the other to prune.
//   - A cached snapshot is out of date after any commit, and also after a prune.
//   - A caller may still read a snapshot after Release, so the next Retain must not overwrite its memory.
//   - The xids that an idle session has reserved must not hold the horizon back.
type Opener interface {
	// Open returns a new session. It is safe for concurrent use.
	Open() Session
}

// Open returns a new session of m. If m is not an [Opener], the session makes plain calls. If m is not
// a [Retainer] either, it has no horizon, and the session's guard is an unregistered snapshot.
//
// A type that embeds an Opener inherits its Open, whose sessions would bypass the methods that the type
// overrides. To prevent that, a session may name its manager with a method Manager() Manager, as
// those of the built-in variants do. If that has another type than m, Open returns a session that makes plain calls.
// To keep the inner sessions, give the outer type an Open that wraps them, with a Manager method that returns the outer value.
func Open(m Manager) Session {
	if o, ok := m.(Opener); ok {
		s := o.Open()
		if named, ok := s.(interface{ Manager() Manager }); !ok || reflect.TypeOf(named.Manager()) == reflect.TypeOf(m) {
			return s
		}
		s.Close()
	}
	r, _ := m.(Retainer)
	return &plainSession{m: m, retainer: r}
}

// A plainSession translates each call into one plain call. It is the specification of a [Session].
type plainSession struct {
	m        Manager
	retainer Retainer // or nil
	xid      Xid      // None once the session has finished it
	holder   Holder   // of the guard, or nil; outside this package, keep the Guard itself
	token    uint64
	guarded  bool
	closed   bool
	_        [128]byte // keeps the sessions of different threads on separate cache lines
}

func (s *plainSession) Begin() (Xid, error) {
	switch {
	case s.closed:
		return None, ErrClosed
	case s.xid != None && IsActive(s.m, s.xid):
		return None, ErrBusy
	}
	s.xid = s.m.Begin()
	return s.xid, nil
}

func (s *plainSession) Commit() error   { return s.finished(s.m.Commit(s.xid)) }
func (s *plainSession) Rollback() error { return s.finished(s.m.Rollback(s.xid)) }

func (s *plainSession) finished(err error) error {
	if err == nil {
		s.xid = None
	}
	return err
}

func (s *plainSession) Retain() (Snapshot, error) {
	switch {
	case s.closed:
		return Snapshot{}, ErrClosed
	case s.guarded:
		return Snapshot{}, ErrBusy
	}
	if s.guarded = true; s.retainer == nil {
		return s.m.Snapshot(s.xid), nil
	}
	g := s.retainer.Retain(s.xid)
	s.holder, s.token = g.holder, g.token
	return g.Snapshot, nil
}

func (s *plainSession) Release() error {
	if !s.guarded {
		return ErrNoGuard
	}
	if s.holder != nil {
		s.holder.Release(s.token)
	}
	s.holder, s.guarded = nil, false
	return nil
}

func (s *plainSession) Close() {
	if s.xid != None {
		_ = s.m.Rollback(s.xid) // fails only if a plain call has finished the transaction
	}
	_ = s.Release()
	s.xid, s.closed = None, true
}
