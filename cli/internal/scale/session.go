package scale

import (
	"sync"
	"sync/atomic"

	"xidlab/core"
)

// A version is the row that one transaction writes.
type version struct {
	latch sync.Mutex // a lookup holds it, as core.SessionManager requires
	mark  core.Xid

	called, returned atomic.Int64 // its Commit's places in the counters of the phase; 0 until then
}

func (v *version) stamp() uint64 {
	v.latch.Lock()
	defer v.latch.Unlock()
	return uint64(v.mark)
}

// A session does a store's duties around the calls of the manager's session.
type session struct {
	core.Session
	*phase
	writing  *version       // nil if nobody will read the row
	applying func(*version) // runs in a commit before the row gets its stamp; may be nil
}

func (p *phase) connect() *session {
	s := &session{phase: p}
	p.acquire(&p.sessions, leastSessions, func() {
		if only, ok := core.AsSessionsOnly(p.manager); ok {
			s.Session = only.Design.Open(s.writeBack)
		} else {
			s.Session = core.Open(p.manager)
		}
	})
	return s
}

func (s *session) disconnect() { s.sessions.release(s.Close) }

func (s *session) writeBack(_, stamp core.Xid) {
	if v := s.writing; v != nil {
		if s.applying != nil {
			s.applying(v)
		}
		v.latch.Lock()
		v.mark = stamp
		v.latch.Unlock()
	}
}

// write runs a transaction, and calls whileOpen before the commit.
func (s *session) write(whileOpen func(*version)) *version {
	if s.turn != nil {
		s.turn.Lock()
		defer s.turn.Unlock()
	}
	x, err := s.Begin()
	must(err)
	v := &version{mark: x}
	whileOpen(v)
	s.writing = v
	v.called.Store(s.called.Add(1))
	must(s.Commit())
	s.writing = nil
	n := s.returned.Add(1)
	v.returned.Store(n)
	s.committed(n).Store(v)
	s.highestMark.raise(int64(v.mark))
	return v
}

// committed has the version of the nth commit that returned, until a later one replaces it.
func (p *phase) committed(n int64) *atomic.Pointer[version] { return &p.recent[n%int64(len(p.recent))] }

func must(err error) {
	if err != nil {
		panic("a session rejected a valid call: " + err.Error())
	}
}
