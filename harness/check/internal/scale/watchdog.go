package scale

import (
	"fmt"
	"sync/atomic"
	"time"

	"xidlab/core"
)

// A watchdog ends an ageing whose manager holds calls back, as it may do until something old has ended.
//
// If one call stays unfinished for about a second, the watchdog takes the phase over. It closes all other sessions and
// runs the vacuum. If the call then returns, the phase ends at its age. Otherwise the supervisor reports a deadlock.
type watchdog struct {
	*phase
	running  atomic.Int64 // the number of the phase's call, or 0; whoever resets it goes on with the phase
	relieved chan struct{}

	// The phase writes these before it sets running.
	calls   int64
	caller  *watched
	members []*watched
	unpin   func() // or nil
}

// A stall of the whole process counts as one look, so it ends no phase.
const lookEvery, patientLooks = 10 * time.Millisecond, 100

// heldBack is the panic that ends the goroutine of a phase after the watchdog has taken over.
type heldBack struct{}

func (p *phase) startWatchdog() *watchdog {
	w := &watchdog{phase: p, relieved: make(chan struct{})}
	go func() {
		defer close(w.relieved)
		defer p.catch()
		for looks, last := 0, int64(0); looks < patientLooks || !w.running.CompareAndSwap(last, 0); looks++ {
			select {
			case <-p.ended:
				return
			case <-time.After(lookEvery):
			}
			if now := w.running.Load(); now != last || now == 0 {
				looks, last = -1, now
			}
		}
		w.relieve()
	}()
	return w
}

func (w *watchdog) relieve() {
	for _, s := range w.members {
		if s != w.caller {
			s.Session.Close()
		}
	}
	if w.unpin != nil {
		w.unpin()
	}
	if w.horizon != nil {
		w.horizon() // an engine may forget the aborts below it in the next call
		h := w.horizon()
		if pruner, ok := w.manager.(core.Pruner); ok {
			pruner.PruneAborted(h)
		}
	}
}

// enter precedes a call of s.
func (w *watchdog) enter(s *watched) int64 {
	w.calls, w.caller = w.calls+1, s
	w.running.Store(w.calls)
	return w.calls
}

// leave is deferred by that call. One that takes room in the manager may be refused in a crowd.
func (w *watchdog) leave(call int64, takesRoom bool) {
	if !w.running.CompareAndSwap(call, 0) {
		<-w.relieved
		panic(heldBack{})
	} else if !takesRoom || w.sessions.asked.Load() <= leastRoom {
		return
	} else if cause := recover(); cause != nil {
		w.report(finding{kind: noRoom, text: fmt.Sprint(cause)})
		panic(cause)
	}
}

// A watched session makes its calls under a watchdog.
type watched struct {
	core.Session
	*watchdog
}

func (w *watchdog) watch(open func() core.Session) core.Session {
	s := &watched{watchdog: w}
	func() {
		defer w.leave(w.enter(s), true)
		s.Session = open()
	}()
	w.members = append(w.members, s)
	return s
}

func (s *watched) Begin() (core.Xid, error) {
	defer s.leave(s.enter(s), true)
	return s.Session.Begin()
}

func (s *watched) Retain() (core.Snapshot, error) {
	defer s.leave(s.enter(s), true)
	return s.Session.Retain()
}

func (s *watched) Release() error {
	defer s.leave(s.enter(s), false)
	return s.Session.Release()
}

func (s *watched) Commit() error {
	defer s.leave(s.enter(s), false)
	return s.Session.Commit()
}

func (s *watched) Rollback() error {
	defer s.leave(s.enter(s), false)
	return s.Session.Rollback()
}
