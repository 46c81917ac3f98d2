package epoch

import "xidlab/internal/tsc"

// A hardwareClock takes CSNs from the time stamp counter, and writes no shared memory.
//
// # Why it keeps I3
//
// Package tsc promises b + skew > a for a reading b that follows a reading a. So once a
// thread has read n + skew, every later reading is above n; once it has read one tick less,
// every later reading is at least n. A capture waits for the first, and a draw for the
// second. (Adding one to draws would not replace the wait: a snapshot that ties with an
// earlier commit would miss it.) With skew 0 neither waits.
//
// Calls that do not overlap therefore return ascending CSNs, and strictly so after a
// capture. Ordering all calls by CSN, draws before captures, is then a linearization, so
// each call has an instant, as on the logical clock. Readings are fenced, which keeps that
// instant after the caller's earlier loads (I1, I5, I16) and before its later ones (I5, I7).
//
// A capture is above every earlier CSN of a snapshot or a bound. So it also serves as
// present, as the bound of a refused group (I12) and as fence (I10, I13).
type hardwareClock struct {
	base uint64 // the counter at CSN 0
	skew uint64
}

// csnLimit is the first CSN that does not fit a word. At 3 GHz it is twelve years away.
const csnLimit = 1 << (64 - tagBits)

const counterRegressed = "epoch: the time stamp counter went backwards; use the logical clock on a machine that is suspended or migrated"

func (c *hardwareClock) init(skew uint64) {
	c.skew = skew
	c.base = tsc.Read() - skew - firstTick // no CPU reads a CSN below firstTick
}

// read returns the counter as a CSN. Other CPUs may not have reached it yet.
func (c *hardwareClock) read() uint64 {
	n := tsc.Read() - c.base
	if n >= csnLimit { // also below base
		panic(counterRegressed + ", or the manager has used up its CSNs")
	}
	return n
}

// await returns once the counter has reached n.
func (c *hardwareClock) await(n uint64) {
	for c.read() < n {
	}
}

func (c *hardwareClock) capture() uint64 {
	n := c.read()
	if c.skew > 0 {
		c.await(n + c.skew) // I3: every later reading is above n
	}
	return n
}

func (c *hardwareClock) draw() uint64 {
	n := c.read()
	if c.skew > 1 {
		c.await(n + c.skew - 1) // I3: every later reading is at least n
	}
	return n
}

// drawAbove checks I1 in every build, because here it rests on the machine. A commit at or
// below the bound would change an answer that a snapshot has given.
func (c *hardwareClock) drawAbove(w word) uint64 {
	n := c.draw()
	if n <= w.number() {
		panic(counterRegressed)
	}
	return n
}
