package contract

import (
	"errors"

	"xidlab/core"
)

// A Session is embedded in a model's [core.Session]. It runs the transaction and detects misuse.
// The model adds Retain, Release and Close. Only the session's goroutine uses the fields.
type Session struct {
	frontend *Frontend
	finish   func(Finish) (uint64, error)
	xid      core.Xid // None once the session has finished it; a plain call leaves it set
	guarded  bool
	closed   bool

	committed   core.Xid
	committedAt uint64
}

// NewSession returns a session that calls finish in place of [Hooks.Finish].
func NewSession(f *Frontend, finish func(Finish) (uint64, error)) Session {
	return Session{frontend: f, finish: finish}
}

// Manager returns the model, for [core.Open].
func (s *Session) Manager() core.Manager { return s.frontend.model }

// Begin implements [core.Session].
func (s *Session) Begin() (core.Xid, error) {
	switch {
	case s.closed:
		return core.None, core.ErrClosed
	case s.xid != core.None && s.frontend.model.Status(s.xid) == core.Active:
		return core.None, core.ErrBusy
	}
	s.xid = s.frontend.model.Begin()
	return s.xid, nil
}

// Commit implements [core.Session].
func (s *Session) Commit() error {
	at, err := s.finish(Finish{Kind: commit, Xid: s.xid})
	if err == nil {
		s.committed, s.committedAt = s.xid, at
		s.xid = core.None
	}
	return err
}

// CommittedAt returns the instant of the latest Commit if that has committed x, or else 0.
func (s *Session) CommittedAt(x core.Xid) uint64 {
	if x != s.committed {
		return 0
	}
	return s.committedAt
}

// Rollback implements [core.Session].
func (s *Session) Rollback() error {
	_, err := s.finish(Finish{Kind: rollback, Xid: s.xid})
	if err != nil && errors.Is(err, core.ErrRegistered) {
		err = s.frontend.Rollback(s.xid)
	}
	if err == nil {
		s.xid = core.None
	}
	return err
}

// StartGuard is the first step of Retain. It returns the xid for [Copy.Fill], which checks that it is active.
func (s *Session) StartGuard() (self core.Xid, err error) {
	switch {
	case s.closed:
		return core.None, core.ErrClosed
	case s.guarded:
		return core.None, core.ErrBusy
	}
	s.guarded = true
	return s.xid, nil
}

// EndGuard is the first step of Release.
func (s *Session) EndGuard() error {
	if !s.guarded {
		return core.ErrNoGuard
	}
	s.guarded = false
	return nil
}

// Shut is the first step of Close, and rolls back the transaction.
func (s *Session) Shut() {
	if s.xid != core.None {
		_ = s.Rollback() // fails only if a plain call has finished the transaction
	}
	s.xid, s.closed = core.None, true
}
