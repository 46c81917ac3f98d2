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

	began, ended    moment // the calls of Begin, and of Commit or Rollback
	aborted, pinned bool   // only a phase on one goroutine sets these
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
	owns     bool           // its readers are transactions that call Snapshot, and take no guard
	applying func(*version) // runs in a commit before the row gets its stamp; may be nil
}

func (p *phase) connect() *session {
	s := &session{phase: p}
	open := func() core.Session {
		if only, ok := core.AsSessionsOnly(p.manager); ok {
			return only.Design.Open(s.writeBack)
		}
		return core.Open(p.manager)
	}
	p.acquire(&p.sessions, leastSessions, func() {
		if p.watchdog != nil {
			s.Session = p.watchdog.watch(open)
		} else {
			s.Session = open()
		}
	})
	return s
}

// hasOwners reports whether the manager must protect the snapshots of transactions, and has room for them.
func (p *phase) hasOwners() bool {
	_, retains := p.manager.(core.Retainer)
	return retains && p.room > max(p.Workers, 3)
}

func (s *session) disconnect() { s.sessions.release(s.Close) }

func (s *session) writeBack(_, stamp core.Xid) {
	if v := s.writing; v != nil {
		if s.applying != nil {
			s.applying(v)
		}
		s.stamps.Store(true)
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
	v := s.begin()
	whileOpen(v)
	s.commit(v)
	return v
}

func (s *session) begin() *version {
	s.begun.Add(1)
	x, err := s.Begin()
	must(err)
	return &version{mark: x, began: s.now()}
}

func (s *session) abort(v *version) {
	v.aborted, v.ended = true, s.now()
	must(s.Rollback())
}

func (s *session) commit(v *version) {
	s.writing, v.ended = v, s.now()
	v.called.Store(s.called.Add(1))
	must(s.Commit())
	s.writing = nil
	n := s.returned.Add(1)
	v.returned.Store(n)
	s.committed(n).Store(v)
	s.highestMark.raise(int64(v.mark))
}

// committed has the version of the nth commit that returned, until a later one replaces it.
func (p *phase) committed(n int64) *atomic.Pointer[version] { return &p.recent[n%int64(len(p.recent))] }

func must(err error) {
	if err != nil {
		panic("a session rejected a valid call: " + err.Error())
	}
}
