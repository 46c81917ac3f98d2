package enginetest

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

type oneWriter struct {
	core.SessionManager
	writer atomic.Pointer[writerSession]
}

func (*oneWriter) MaxOpen() int { return 1 }

func (m *oneWriter) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return &writerSession{m.SessionManager.Open(writeBack), m}
}

type writerSession struct {
	core.Session
	m *oneWriter
}

func (s *writerSession) Begin() (core.Xid, error) {
	x, err := s.Session.Begin()
	if err == nil && !s.m.writer.CompareAndSwap(nil, s) {
		panic("a second writer")
	}
	return x, err
}

func (s *writerSession) Commit() error   { defer s.leave(); return s.Session.Commit() }
func (s *writerSession) Rollback() error { defer s.leave(); return s.Session.Rollback() }
func (s *writerSession) Close()          { defer s.leave(); s.Session.Close() }
func (s *writerSession) leave()          { s.m.writer.CompareAndSwap(s, nil) }
