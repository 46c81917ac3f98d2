package machine

import "xidlab/internal/evidence"

// A Core runs one goroutine, on the processor that the scheduler gives it.
// Only the running core's methods may be called.
type Core struct {
	ID int

	m   *Machine
	now float64
	on  *processor
	cpu int // on.id

	drained  float64 // when the store buffer is empty
	draining Place   // of the store that leaves it last

	poll poll

	streams      [4]stream
	oldestStream int

	resume  func() (struct{}, bool)
	yield   func()
	parked  bool
	waking  bool    // it was unparked, and has not run since
	woken   *Core   // the last one that it unparked
	stepped float64 // when its last step ended
}

// runAhead is how far a core may pass the others while it touches no contended line.
const runAhead = 500

// Work charges private work.
func (c *Core) Work(w *evidence.Work) {
	c.now += w.Time(&c.m.profile.Costs)
	addWork(&c.m.work, w)
}

// Execute is Work for the most frequent kinds.
func (c *Core) Execute(ops, calls int) {
	m := c.m
	c.now += float64(ops)*m.profile.Costs.Op + float64(calls)*m.profile.Costs.Call
	m.work.Op += float64(ops)
	m.work.Call += float64(calls)
}

// Delay lets time pass.
func (c *Core) Delay(ns float64) {
	c.now += ns
	c.order(false)
}

// Processor returns the number of the processor that c runs on.
func (c *Core) Processor() int { return c.cpu }

// Yield is runtime.Gosched.
func (c *Core) Yield() {
	if c.m.Pinned {
		c.Sleep(c.yieldTime())
		return
	}
	from := c.now
	c.stepAside()
	c.countExclusive()
	c.m.blocked += c.m.window.overlap(from, c.now)
	c.poll.loads, c.poll.slept = 0, interval{from, c.now}
	c.order(false)
}

// yieldTime is that of a pinned thread. If a woken one takes over its processor, it waits for another.
func (c *Core) yieldTime() float64 {
	if c.giveWay() {
		return c.m.jitter(c.m.profile.Wake, wakeJitter)
	}
	return c.m.jitter(c.m.profile.Yield, wakeJitter)
}

// ReadCounter reads the time stamp counter, which counts nanoseconds and has no skew.
func (c *Core) ReadCounter() float64 {
	c.now += c.m.profile.Counter
	c.m.readings++
	return c.now
}

// order lets the cores run that are earlier than c: all if strict, else those more than
// runAhead behind.
func (c *Core) order(strict bool) {
	m := c.m
	m.events++
	if c.now > m.next+runAhead || strict && c.now > m.next || m.events >= m.poll {
		c.yield()
	}
}

// addWork adds the counts v to w.
func addWork(w, v *evidence.Work) {
	w.Op += v.Op
	w.Call += v.Call
	w.Atomic += v.Atomic
	w.Line += v.Line
	w.Alloc += v.Alloc
	w.AllocLine += v.AllocLine
	w.Map += v.Map
}
