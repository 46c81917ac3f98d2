package sync

import (
	"cmp"
	"sync"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// poll repeats the step try on *p, after each change of *p, until it is over. Then it
// acquires p.
func poll[T any](p *T, what, method string, try func() (over, changed bool)) {
	for over := false; ; wait() {
		if live.Enabled {
			live.Load(unsafe.Pointer(p))
		}
		sched.Step(p, what, method, func() (changed bool) {
			over, changed = try()
			return changed
		})
		if over {
			sched.Acquire(p)
			return
		}
		sched.Blocks()
	}
}

func wait() {
	if live.Enabled {
		live.Yield()
	} else {
		sched.Wait()
	}
}

// update charges a write of a variable to the simulated machine.
func update(p unsafe.Pointer) {
	if live.Enabled {
		live.Update(p)
	}
}

// A Cond is a [sync.Cond] under the model checker. A waiter takes a ticket before it unlocks L, so it misses
// no later Signal. Tickets are served in order, as in the Go runtime.
type Cond struct {
	L Locker

	issued, served uint32
	used           *Cond // its address at its first use
	_              [unsafe.Sizeof(sync.Cond{}) - unsafe.Sizeof(Locker(nil)) - 8 - unsafe.Sizeof(uintptr(0))]byte
}

// step is [sched.Step] on a Cond that must not be a copy.
func (c *Cond) step(method string, do func() (changed bool)) {
	update(unsafe.Pointer(c))
	sched.Step(c, "Cond", method, func() bool {
		if c.used = cmp.Or(c.used, c); c.used != c {
			sched.Misuse("sync.Cond is copied")
		}
		return do()
	})
}

// NewCond returns a Cond with the lock l.
func NewCond(l Locker) *Cond { return &Cond{L: l} }

func (c *Cond) Wait() {
	var ticket uint32
	c.step("Wait", func() bool {
		c.issued++
		ticket = c.issued
		return true
	})
	c.L.Unlock()
	poll(c, "Cond", "Wait", func() (over, changed bool) { return int32(c.served-ticket) >= 0, false })
	c.L.Lock()
}

func (c *Cond) Signal() {
	c.wake("Signal", 1)
}

func (c *Cond) Broadcast() {
	c.wake("Broadcast", ^uint32(0))
}

func (c *Cond) wake(method string, most uint32) {
	c.step(method, func() bool {
		n := min(most, c.issued-c.served)
		if n > 0 {
			c.served += n
			sched.Release(c)
		}
		return n > 0
	})
}

// A WaitGroup is a [sync.WaitGroup] under the model checker. Done happens before the Wait that it unblocks.
type WaitGroup struct {
	count int64
	round int64 // how often count has returned to zero
}

func (g *WaitGroup) Add(delta int) { g.add("Add", delta) }
func (g *WaitGroup) Done()         { g.add("Done", -1) }

func (g *WaitGroup) add(method string, delta int) {
	negative := false
	update(unsafe.Pointer(g))
	sched.Step(g, "WaitGroup", method, func() bool {
		g.count += int64(delta)
		if negative = g.count < 0; g.count == 0 && delta < 0 {
			g.round++
		}
		if delta < 0 {
			sched.Release(g)
		}
		return true
	})
	if negative {
		sched.Misuse("sync: negative WaitGroup counter")
	}
}

// Wait panics, as the standard one does, if an Add comes between the Done that wakes it and its return.
func (g *WaitGroup) Wait() {
	round, reused := int64(-1), false
	poll(g, "WaitGroup", "Wait", func() (over, changed bool) {
		if round < 0 {
			round = g.round
		}
		reused = g.count != 0 && g.round != round
		return g.count == 0 || reused, false
	})
	if reused {
		sched.Misuse("sync: WaitGroup is reused before previous Wait has returned")
	}
}

// Go calls f in a goroutine that the model checker schedules.
func (g *WaitGroup) Go(f func()) {
	g.Add(1)
	sched.Go(func() {
		returned := false
		defer func() {
			if returned || !sched.Controlled() { // a step would delay the report of a panic
				g.Done()
			}
		}()
		f()
		returned = true
	})
}
