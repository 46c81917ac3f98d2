package stress

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

// A wrongOpener is right in all plain calls. Its sessions make one mistake.
type wrongOpener struct {
	*rwmutex.Manager
	wrong func(m *rwmutex.Manager, right core.Session) core.Session
}

func (o *wrongOpener) Open() core.Session { return o.wrong(o.Manager, core.Open(o.Manager)) }

type commitsAtClose struct{ core.Session }

func (s commitsAtClose) Close() {
	_ = s.Commit()
	s.Session.Close()
}

// A leavesOpen closes a spare session instead of the one in use, after ending a part of its work.
type leavesOpen struct {
	core.Session
	spare core.Session
	end   func(core.Session) error
}

func (s *leavesOpen) Close() {
	_ = s.end(s.Session)
	s.Session = s.spare
	s.spare.Close()
}

type releasesAtCommit struct {
	core.Session
	released bool
}

func (s *releasesAtCommit) Commit() error {
	s.released = s.Session.Release() == nil || s.released
	return s.Session.Commit()
}

func (s *releasesAtCommit) Retain() (core.Snapshot, error) {
	if s.released {
		return core.Snapshot{}, core.ErrBusy
	}
	return s.Session.Retain()
}

func (s *releasesAtCommit) Release() error {
	if s.released {
		s.released = false
		return nil
	}
	return s.Session.Release()
}

func (s *releasesAtCommit) Close() {
	s.released = false
	s.Session.Close()
}

type ownerless struct{ core.Session }

func (s ownerless) Retain() (core.Snapshot, error) {
	snap, err := s.Session.Retain()
	return snap.WithOwner(core.None), err
}

// A staysBusy does not notice that a plain call has finished its transaction.
type staysBusy struct {
	core.Session
	busy bool
}

func (s *staysBusy) Begin() (core.Xid, error) {
	if s.busy {
		return core.None, core.ErrBusy
	}
	x, err := s.Session.Begin()
	s.busy = err == nil
	return x, err
}

func (s *staysBusy) Commit() error   { s.busy = false; return s.Session.Commit() }
func (s *staysBusy) Rollback() error { s.busy = false; return s.Session.Rollback() }
func (s *staysBusy) Close()          { s.busy = false; s.Session.Close() }

// TestWrongSessions: the history shows each mistake, although every plain call is right.
func TestWrongSessions(t *testing.T) {
	for name, wrong := range map[string]func(*rwmutex.Manager, core.Session) core.Session{
		"Close commits":    func(_ *rwmutex.Manager, s core.Session) core.Session { return commitsAtClose{s} },
		"Commit releases":  func(_ *rwmutex.Manager, s core.Session) core.Session { return &releasesAtCommit{Session: s} },
		"no owner":         func(_ *rwmutex.Manager, s core.Session) core.Session { return ownerless{s} },
		"Begin stays busy": func(_ *rwmutex.Manager, s core.Session) core.Session { return &staysBusy{Session: s} },
		"Close keeps the transaction": func(m *rwmutex.Manager, s core.Session) core.Session {
			return &leavesOpen{s, core.Open(m), core.Session.Release}
		},
	} {
		t.Run(name, func(t *testing.T) {
			requireProof(t, 1000, func() core.Manager { return &wrongOpener{rwmutex.New(), wrong} })
		})
	}
}

func TestCloseThatKeepsTheGuard(t *testing.T) {
	keeps := func(m *rwmutex.Manager, s core.Session) core.Session {
		return &leavesOpen{s, core.Open(m), core.Session.Rollback}
	}
	rep := run(t, interleaved(func() core.Manager { return &wrongOpener{rwmutex.New(), keeps} }, scripts()...))
	if v := rep.Violation; v == nil || !strings.Contains(v.Proof.Text, "every session closed: OldestRequired") {
		t.Errorf("got %+v", v)
	}
}
