package workload

import (
	"sync"

	"xidlab/core"
)

// A queuedSession holds a mutex from Begin to Commit, because its manager has room for one open transaction.
// The manager's own Begin need not wait at that limit.
type queuedSession struct {
	core.Session
	turn *sync.Mutex
	held bool
	_    [128]byte // keeps the sessions of different threads on separate cache lines
}

func (s *queuedSession) Begin() (core.Xid, error) {
	s.turn.Lock()
	s.held = true
	return s.Session.Begin()
}

func (s *queuedSession) Commit() error {
	defer s.leave()
	return s.Session.Commit()
}

func (s *queuedSession) leave() {
	if s.held {
		s.held = false
		s.turn.Unlock()
	}
}

// inTurns returns l for workers with a queuedSession. A panic of the manager does not leave the mutex held.
func (l *Mix) inTurns() *Mix {
	queued := *l
	queued.step = func(w *mixWorker, c *calls, s *Sampler) int {
		defer w.plain.session.(*queuedSession).leave()
		return l.step(w, c, s)
	}
	return &queued
}
