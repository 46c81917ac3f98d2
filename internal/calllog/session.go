package calllog

import "xidlab/core"

// A session records the calls that reach the engine. Begin and Rollback do not.
type session struct {
	core.Session
	log    *Log
	number int32
	list   list

	commit          entry // the running one
	readTS          uint64
	reading, closed bool
}

// A tolerant session passes the promise of its inner session on; see [core.SessionManager].
type tolerant struct{ *session }

func (tolerant) ToleratesStaleMarks() {}

// Open implements [core.SessionManager].
func (l *Log) Open(writeBack func(x, stamp core.Xid)) core.Session {
	s := &session{log: l, commit: entry{index: -1}}
	s.Session = l.inner.Design.Open(func(x, stamp core.Xid) {
		writeBack(x, stamp) // before the clock is read, so that Applied is no earlier than the row's stamp
		s.commit.update(func(c *Call, now int64) { c.TS, c.Applied = uint64(stamp), now })
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sessions, l.open = append(l.sessions, &s.list), l.open+1
	s.number = int32(len(l.sessions))
	if _, ok := s.Session.(interface{ ToleratesStaleMarks() }); ok {
		return tolerant{s}
	}
	return s
}

func (s *session) logged() core.Session { return s.Session }

func (s *session) called(m Method, ts uint64) entry {
	return s.log.called(&s.list, Call{Method: m, TS: ts, session: s.number})
}

func (s *session) Commit() error {
	s.commit = s.called(Commit, 0)
	defer s.commit.notePanic(Commit)
	err := s.Session.Commit()
	s.commit.returned(0, err)
	s.commit.index = -1
	return err
}

func (s *session) Retain() (core.Snapshot, error) {
	e := s.called(StartRead, 0)
	defer e.notePanic(StartRead)
	snap, err := s.Session.Retain()
	if err == nil {
		_, _, _, _, s.readTS = snap.Parts()
		s.reading = true
	}
	e.returned(s.readTS, err)
	return snap, err
}

func (s *session) Release() error {
	e := s.called(EndRead, s.readTS)
	defer e.notePanic(EndRead)
	err := s.Session.Release()
	e.returned(0, err)
	s.reading = false
	return err
}

func (s *session) Close() {
	e := entry{index: -1}
	if s.reading {
		e = s.called(EndRead, s.readTS)
		defer e.notePanic(EndRead)
	}
	s.Session.Close()
	e.returned(0, nil)
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	if !s.closed {
		s.log.open--
	}
	s.reading, s.closed = false, true
}
