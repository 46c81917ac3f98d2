package endure

import (
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/lag"
)

const (
	readingPeriod = 10 * time.Millisecond
	// A longer gap between readings counts only this much: the process may have been suspended.
	longestGap = 250 * time.Millisecond
	// Running workers leave at most two periods between readings.
	shortestPause = 3 * readingPeriod
)

// A monitor follows the heap and the horizon. The workers take its readings, because another
// goroutine could wait for all of them before it got a CPU.
type monitor struct {
	due atomic.Int64 // when to take the next reading, in nanoseconds

	mu    sync.Mutex    // never held across a call of the manager
	now   time.Duration // the sum of the gaps between readings; the times below are on this clock
	peaks [intervals]peak

	paused time.Duration // the part of now in gaps of at least shortestPause

	// While a call for the horizon is running, the next one begins only at nextCall. If the calls
	// are slow, all workers would otherwise end up in one, and the manager could catch up.
	nextCall time.Duration
	horizon  core.Xid      // the highest
	advanced time.Duration // when the call returned that first reported it
	longest  time.Duration // stall

	// A horizon that advances by a few xids now and then has no long stall. It is behind if it
	// needs three quarters of the run to pass the xids of the run's first eighth.
	early  core.Xid
	behind time.Duration // for how long, or 0

	meter lag.Meter
}

// A peak has the largest readings of an interval.
type peak struct {
	read      bool
	heap, lag int64
}

// read takes a reading if one is due.
func (m *monitor) read(r *run, s *session, at time.Duration) {
	due := time.Duration(m.due.Load())
	if at < due || !m.due.CompareAndSwap(int64(due), int64(at+readingPeriod)) {
		return
	}
	heap, next := r.heap(false), r.next(s)
	if heap-r.initialHeap > r.Cap {
		r.stop.Store(true)
	}
	began, call := m.advance(min(at-due+readingPeriod, longestGap))
	var horizon core.Xid
	if call {
		horizon = r.horizon() // after PeekNext, so a preemption in between cannot lengthen the lag
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if began < r.Length/8 {
		m.early = max(m.early, next)
	}
	if call {
		m.follow(r, began, horizon)
	}
	p := &m.peaks[r.interval(r.since(r.Clock.Now()))] // not at: the reader may have been preempted since
	*p = peak{true, max(p.heap, heap), max(p.lag, m.meter.Read(m.horizon, s.committed, r.transactions()))}
}

// advance returns the new time, and whether the reader is to call for the horizon.
func (m *monitor) advance(gap time.Duration) (now time.Duration, call bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.now += gap; gap >= shortestPause {
		m.paused += gap
	}
	if call = m.now >= m.nextCall; call {
		m.nextCall = m.now + longestGap
	}
	return m.now, call
}

// follow takes the answer to a call. A stall lasts from the return of one call to the start of
// another, so the preemption of a caller cannot lengthen it.
func (m *monitor) follow(r *run, began time.Duration, horizon core.Xid) {
	if horizon > m.horizon {
		m.horizon, m.advanced = horizon, m.now
	}
	m.nextCall, m.longest = 0, max(m.longest, began-m.advanced)
	if m.horizon < m.early && began-r.Length/8 >= max(r.StallLimit, r.Length*3/4) {
		m.behind = max(m.behind, began-r.Length/8)
	}
}
