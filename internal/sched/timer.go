package sched

import (
	"cmp"
	"reflect"
	"slices"
	"time"
)

// logicalTime is the clock of an execution. Each reading advances it by a microsecond, and an
// expiry advances it to the timer's deadline. All steps on it are dependent.
//
// A thread may stall for any time, so a timer could expire at any step, and a ticker without end.
// The search tries two kinds of expiry, each the step of a goroutine of its own:
//
//   - One timer per execution expires at any step. If it is a timeout, the program may then give
//     up; see [TimedOut].
//   - While a call waits and nothing can run, the timer with the earliest deadline expires.
//
// So a search with timers is not complete.
type logicalTime struct {
	header
	now      time.Duration
	armed    []*Timer
	expiries int // of the second kind

	ticking  bool // whether those goroutines were started
	timedOut bool
}

const (
	leastTimeout = time.Second
	patience     = 64 // rounds of polling before a timeout expires

	// After exactExpiries the clock also jumps, twice as far each time, so that a fast ticker
	// does not hide a distant deadline. After maxExpiries the wait is a deadlock.
	exactExpiries   = 32
	maxExpiries     = exactExpiries + 40
	stalledExpiries = 8 // the limit beside a suspended thread

	century = 100 * 365 * 24 * time.Hour
)

var timeOrigin = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

func (l *logicalTime) footprint(add func(*header)) { add(&l.header) }

// anyTimer is the footprint of an expiry.
func (l *logicalTime) anyTimer(add func(*header)) {
	add(&l.header)
	for _, t := range l.armed {
		t.footprint(add)
	}
}

// Now reads the logical clock.
func Now() time.Time {
	if !Controlled() {
		return timeOrigin
	}
	l := &controlled.time
	transact("time.Now", l.footprint)
	l.now += time.Microsecond
	if x := running.Load(); x != nil {
		l.now, x.cur.slept = l.now+x.cur.slept, 0
	}
	return timeOrigin.Add(l.now)
}

func inBackground() bool {
	if x := tick(); x != nil {
		return x.cur.background
	}
	return Controlled() && controlled.current != nil
}

// Sleep waits for a timer in a goroutine. In a call it is [Pause], and the caller's next reading
// of the clock is later by d.
func Sleep(d time.Duration) {
	switch x := tick(); {
	case d <= 0:
	case inBackground():
		t := &Timer{C: make(chan time.Time, 1)}
		t.Reset(d, 0)
		Select(reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(t.C)})
		return
	case x != nil:
		x.cur.slept += d
	case Controlled():
		controlled.time.now += d
	case instrumented && !initializing():
		waitOutside(func() { time.Sleep(d) })
	}
	Pause()
}

// A Timer is a timer or ticker on the logical clock.
type Timer struct {
	C chan time.Time // of capacity 1; or
	F func()         // for a new goroutine

	deadline, period time.Duration
	timeout          bool // a call has set it, to expire once after leastTimeout or more
	started          *stamp
	setBy            string // see here
}

const clockOrigin = "the clock, which lets timers expire"

func (t *Timer) channel() *channel { return channelOf(reflect.ValueOf(t.C)) }

func (t *Timer) footprint(add func(*header)) {
	add(&controlled.time.header)
	t.channel().whole(add)
}

// Stop is [time.Timer.Stop] of Go 1.23, which also takes back a value that was not received.
func (t *Timer) Stop() (pending bool) {
	if !Controlled() {
		return true
	}
	transact("stop timer", t.footprint)
	return t.disarm()
}

func (t *Timer) disarm() (pending bool) {
	l := &controlled.time
	if i := slices.Index(l.armed, t); i >= 0 {
		l.armed, pending = slices.Delete(l.armed, i, i+1), true
	}
	if c := t.channel(); c != nil && len(c.buffer) > 0 {
		c.buffer, c.unused, pending = nil, 1, true
	}
	return pending
}

// Reset stops t, and lets it expire after d, and then after each period unless that is 0.
func (t *Timer) Reset(d, period time.Duration) (pending bool) {
	if !Controlled() {
		initialization.where = Where()
		return true
	}
	l := &controlled.time
	t.started = transact("start timer", t.footprint)
	pending, t.setBy = t.disarm(), here(" set by ")
	if c := t.channel(); c != nil {
		c.name = "the timer" + t.setBy
	}
	t.deadline, t.period = l.now+min(d, century), min(period, century)
	t.timeout = period == 0 && d >= leastTimeout && !inBackground()
	if l.armed = append(l.armed, t); d <= 0 {
		t.expire()
		return pending
	}
	if !l.ticking {
		l.ticking = true
		spawn(l.expireEarly, clockOrigin)
		spawn(l.expireLate, clockOrigin)
	}
	return pending
}

// expire completes a step whose footprint has that of t.
func (t *Timer) expire() {
	l := &controlled.time
	l.now = max(l.now, t.deadline)
	if t.deadline = l.now + t.period; t.period == 0 {
		t.disarm()
	}
	var by *stamp
	if x := running.Load(); x != nil {
		if t.started != nil {
			x.cur.sync.join(&t.started.sync)
		}
		by = x.cur.stamp()
	}
	if t.F != nil {
		spawn(t.F, "the function of the timer"+t.setBy)
		return
	}
	send := []reflect.SelectCase{{Dir: reflect.SelectSend, Send: reflect.ValueOf(timeOrigin.Add(l.now))}, {Dir: reflect.SelectDefault}}
	(&waiter{cases: send, channels: []*channel{t.channel(), nil}, arrived: by}).arrive()
}

// prompt returns the armed timers that are not timeouts.
func (l *logicalTime) prompt() []*Timer {
	return slices.DeleteFunc(slices.Clone(l.armed), func(t *Timer) bool { return t.timeout })
}

func (l *logicalTime) next() *Timer {
	return slices.MinFunc(l.armed, func(a, b *Timer) int { return cmp.Compare(a.deadline, b.deadline) })
}

func (l *logicalTime) mayExpire(timeouts bool) bool {
	return len(l.armed) > 0 && l.expiries < maxExpiries && (timeouts || !l.next().timeout)
}

func (l *logicalTime) expireNext() {
	if l.expiries++; l.expiries > exactExpiries {
		l.now += time.Microsecond << (l.expiries - exactExpiries)
	}
	l.next().expire()
}

// awaitThreads parks a goroutine until it is scheduled. It then forgets the goroutine's
// synchronization, because an expiry follows only the start of its own timer.
func awaitThreads() *Execution {
	for running.Load() == nil {
		controlled.current.park()
	}
	x := running.Load()
	x.cur.sync = clock{}
	return x
}

func (l *logicalTime) expireEarly() {
	x := awaitThreads()
	transact("timer expires", l.anyTimer)
	choices := len(l.armed)
	if len(l.prompt()) < choices { // some execution must have no timeout, because that excuses a panic
		choices++
	}
	if i := Choose(choices); i < len(l.armed) {
		l.timedOut = l.armed[i].timeout
		l.armed[i].expire()
	} else if running.Load() == x && x.detailed {
		x.details[len(x.details)-1].text = "no timer expires"
	}
}

// TimedOut reports whether a timeout has expired although other threads could run. A watchdog may then panic or fail
// its call. Every result that the program does give must still be right.
func TimedOut() bool { return controlled.time.timedOut }

func (l *logicalTime) expireLate() {
	x := awaitThreads()
	t := x.cur
	x.idle++
	l.expiries = 0
	for t.footprint = l.anyTimer; x.untilEnd(func() { x.pend(standstill) }); awaitThreads() {
		for _, q := range x.threads { // it could not have come before any step so far
			t.clk.join(&q.clk)
		}
		x.recordCompound("all wait: timer expires")
		l.expireNext()
	}
}

// lastResort returns the threads that go on when none is enabled. Paused threads alternate with
// the timers, since they may poll for an expiry.
func (x *Execution) lastResort() mask {
	spinners, paused := x.letSpinnersGo(), x.longestPaused()
	if x.callersDone() {
		return spinners
	}
	l := &controlled.time
	x.standstills++
	due := spinners == 0 && (paused == 0 || x.standstills%2 == 0) && l.mayExpire(paused == 0 || x.standstills > patience)
	if due && (x.suspend == nil || l.expiries < stalledExpiries) {
		for _, t := range x.threads {
			if !t.done && t.pending == standstill && !x.suspended(t) {
				return bit(t.id)
			}
		}
	}
	return spinners | paused
}
