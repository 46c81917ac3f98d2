// Package calllog tells a failure in the calls of an engine of package core/timestamp or core/xids.
//
// The checkers see such an engine through an adapter, so their findings name sessions and guards. A [Log] lies
// between a checker and the adapter, and records each call that reaches the engine. After the checker has found a
// violation, [Engine.Explain] looks in those calls for the promise that broke. For example, these calls
//
//	StartRead() = 0;  Commit at 1;  Discardable() = 1
//
// give the [Failure] "Discardable() returned 1, but a reader at timestamp 0 is open". The log never decides a verdict.
package calllog

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sync"

	"xidlab/core"
	"xidlab/internal/horizon"
	"xidlab/internal/stack"
)

// A Log is a [core.SessionManager] that records the calls of another one. Any design with only sessions can have
// a log, but only an engine's can be explained.
//
// Each session has its own list and lock, because synchronization between sessions could hide a data race. Only Open
// and Close share a lock, and so do the calls without a session.
type Log struct {
	inner core.SessionsOnly
	xids  xidAdapter // or nil
	style Style
	now   func() int64
	own   list // the calls without a session

	mu       sync.Mutex
	sessions []*list
	open     int      // sessions
	panicked *Failure // the first
}

// New returns a log of m. now must not go backwards. If it is nil, the log records no calls.
func New(m core.SessionsOnly, now func() int64) *Log {
	l := &Log{inner: m, now: now}
	if e := Of(m); e.HasXids() {
		l.style, l.xids = e.Style, m.Design.(xidAdapter)
	}
	return l
}

// A list holds the first mostCalls calls of one session.
type list struct {
	mu    sync.Mutex
	calls []Call
	full  int64 // when the first call was left out, or 0
	_     [128]byte
}

const mostCalls = 1 << 18

// An entry is a call that has not returned. Its index is -1 if the call is not recorded.
type entry struct {
	*Log
	list  *list
	index int
}

func (l *Log) called(in *list, c Call) entry {
	e := entry{l, in, -1}
	if l.now == nil {
		return e
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	c.style = l.style
	if c.Called, c.Applied, c.Returned = l.now(), Never, Never; len(in.calls) < mostCalls {
		e.index, in.calls = len(in.calls), append(in.calls, c)
	} else if in.full == 0 {
		in.full = c.Called
	}
	return e
}

func (e entry) update(change func(c *Call, now int64)) {
	if e.index >= 0 {
		now := e.now()
		e.list.mu.Lock()
		defer e.list.mu.Unlock()
		change(&e.list.calls[e.index], now)
	}
}

// returned ends the call of a session. A call that the session refuses has not reached the engine.
func (e entry) returned(ts uint64, refusal error) {
	e.update(func(c *Call, now int64) {
		if c.TS, c.Returned = max(c.TS, ts), now; refusal != nil {
			e.list.calls = e.list.calls[:e.index]
		}
	})
}

// notePanic is deferred by each call. The new panic has the frames of the first one.
func (e entry) notePanic(in Method) {
	p := recover()
	if p == nil {
		return
	}
	s := stack.Current()
	f := &Failure{Promise: Returns, Text: fmt.Sprintf("%s panicked: %v%s", e.style.name(in), p, s.Own().Lines())}
	if at, _ := s.Innermost(); at.In("core/timestamp", "core/xids") {
		f = &Failure{Promise: Protocol, Text: fmt.Sprint(p, s.Own().Lines()), Returned: len(s.Own()) == 0}
	}
	e.update(func(c *Call, _ int64) { f.Calls = []Call{*c} })
	e.mu.Lock()
	e.panicked = cmp.Or(e.panicked, f)
	e.mu.Unlock()
	panic(p)
}

// Panicked returns the first panic of a call, or nil.
func (l *Log) Panicked() *Failure {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.panicked
}

// Idle reports whether all sessions are closed.
func (l *Log) Idle() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open == 0
}

// Running reports whether some call has not returned.
func (l *Log) Running() bool {
	return slices.ContainsFunc(l.Calls(), func(c Call) bool { return c.Returned == Never })
}

// Calls returns the calls in the order of their starts, up to the first one that was left out.
func (l *Log) Calls() (calls []Call) {
	l.mu.Lock()
	lists := append([]*list{&l.own}, l.sessions...)
	l.mu.Unlock()
	end := int64(Never)
	for _, in := range lists {
		in.mu.Lock()
		calls, end = append(calls, in.calls...), min(end, cmp.Or(in.full, Never))
		in.mu.Unlock()
	}
	calls = slices.DeleteFunc(calls, func(c Call) bool { return c.Called >= end })
	for i := range calls {
		if c := &calls[i]; c.Returned > end { // a call that was left out may have ended a reader meanwhile
			c.Returned = Never
		}
	}
	slices.SortStableFunc(calls, byStart)
	return calls
}

// Horizon implements [core.SessionManager].
func (l *Log) Horizon() core.Xid {
	if l.xids != nil {
		_, h := l.Vacuum()
		return core.Xid(min(h, uint64(core.MaxXid+1)))
	}
	e := l.called(&l.own, Call{Method: Discardable})
	defer e.notePanic(Discardable)
	h := l.inner.Design.Horizon()
	e.returned(uint64(h)-1, nil)
	return h
}

// Vacuum is that of the adapter for xids.
func (l *Log) Vacuum() (forgotten, horizon uint64) {
	e := l.called(&l.own, Call{Method: Discardable})
	defer e.notePanic(Discardable)
	forgotten, horizon = l.xids.Vacuum()
	e.update(func(c *Call, now int64) { c.forgets, c.TS, c.Returned = forgotten, horizon, now })
	return forgotten, horizon
}

// GuardCSNs implements [core.GuardLister].
func (l *Log) GuardCSNs() (csns []uint64, from uint64) {
	e := l.called(&l.own, Call{Method: ListReaders})
	defer e.notePanic(ListReaders)
	csns, from = core.GuardListerOf(l.inner).GuardCSNs()
	e.update(func(c *Call, now int64) { c.TS, c.Returned, c.list = from, now, &readerList{slices.Clone(csns), csns} })
	return csns, from
}

// These methods are those of the logged manager.
func (l *Log) logged() *Engine               { return Of(l.inner) }
func (l *Log) Hides(aborted core.Xid) bool   { return l.xids != nil && l.xids.Hides(aborted) }
func (l *Log) HorizonLags() bool             { return l.inner.HorizonLags() }
func (l *Log) LacksVacuum() bool             { return horizon.Absent(l.inner) }
func (l *Log) MaxOpen() int                  { return l.inner.MaxOpen() }
func (l *Log) Close() error                  { return l.inner.Close() }
func (l *Log) Lists(core.GuardLister) bool   { return core.GuardListerOf(l.inner) != nil }
func (l *Log) Sequences(core.Sequencer) bool { return core.SequencerOf(l.inner) != nil }
func (l *Log) OldestCSN() uint64             { return core.SequencerOf(l.inner).OldestCSN() }

// CommitCSN implements [core.Sequencer].
func (l *Log) CommitCSN(s core.Session, x core.Xid) uint64 {
	if own, ok := s.(interface{ logged() core.Session }); ok {
		s = own.logged()
	}
	return core.SequencerOf(l.inner).CommitCSN(s, x)
}

// Never is the time of something that has not happened.
const Never = math.MaxInt64
