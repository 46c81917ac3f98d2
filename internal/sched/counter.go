package sched

// CounterSkew is the skew of [ReadCounter]: a reading b after a reading a has
// b + CounterSkew > a. So b may tie with a, or be one less.
const CounterSkew = 2

// counterOrigin is the first reading. It needs more than 60 bits, as a real one may.
const counterOrigin = 1 << 62

// A counter models the processor's time stamp counter. Its values count from counterOrigin.
//
// The search tries two extremes for each thread. A counter that leads returns a value above
// all earlier ones. A counter that lags returns the smallest value that the skew allows.
//
// Readings are dependent accesses, but neither barriers nor synchronization. A thread's
// consecutive readings, such as those of a wait, increase by one and are a single step.
type counter struct {
	header
	last, highest uint64
	chosen, lags  mask         // of threads
	polling       pollPosition // of the last reading
}

// A pollPosition changes with every step or operation, except for consecutive readings.
type pollPosition struct {
	thread, op, steps int
}

// ReadCounter returns a reading of the modelled counter. The process must be [Controlled].
// Outside the threads of an execution, the counter leads.
func ReadCounter() uint64 {
	c := &controlled.counter
	if x := running.Load(); x != nil && !x.unwinding {
		x.readCounter(c)
	} else {
		if p := pacing.Load(); p != nil {
			p.readCounter(c)
		}
		c.last = c.highest + 1
	}
	c.highest = max(c.highest, c.last)
	return counterOrigin + c.last
}

func (x *Execution) readCounter(c *counter) {
	position := func() pollPosition { return pollPosition{x.cur.id, int(x.cur.op), len(x.events)} }
	self := bit(x.cur.id)
	if c.chosen&self != 0 && c.polling == position() {
		c.last++
		return
	}
	x.access(&c.header, sample, "Counter")
	if c.chosen&self == 0 {
		c.chosen |= self
		c.lags |= self * mask(Choose(2))
	}
	c.last, c.polling = c.highest+1, position()
	if c.lags&self != 0 {
		c.last -= CounterSkew
	}
	if x.detailed {
		x.note("Read() = origin + %d", c.last)
	}
}

// readCounter makes a step of a reading, unless it continues a wait.
func (p *Pacer) readCounter(c *counter) {
	if c.polling == (pollPosition{p.thread(), 0, p.accesses}) {
		return
	}
	p.step()
	if p.calling && p.current == nil && !p.aborted && p.pace.AtReading != nil {
		p.calling = false // its steps are not the call's
		p.pace.AtReading()
		p.calling = true
	}
	c.polling = pollPosition{p.thread(), 0, p.accesses}
}
