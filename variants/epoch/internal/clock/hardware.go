package clock

import "xidlab/internal/tsc"

// A hardwareClock takes CSNs from the time stamp counter, and writes no shared memory.
//
// The CPUs' counters may differ by skew: if a reading b follows a reading a, package tsc promises only b + skew > a. To
// keep I3, capture reads n and then waits until it reads n + skew, so that every later reading is above n. obtain waits
// one tick less, so that every later reading is at least n. With skew 0 neither waits. Adding one to a commit's CSN
// could not replace the wait: a later snapshot with the same reading would miss the commit.
//
// Calls that do not overlap therefore return ascending CSNs, strictly ascending after a capture.
// Ordering all calls by CSN, with obtain before capture on a tie, is then a linearization. Readings
// are fenced, so a call takes effect after the caller's earlier loads (I1, I5, I16) and before its
// later ones (I5, I7). A capture also meets the contracts of LatestSnapshot and Fence.
type hardwareClock struct {
	base uint64 // the counter at CSN 0
	skew uint64
}

const counterRegressed = "epoch: the time stamp counter went backwards; use the logical clock on a machine that is suspended or migrated"

func (c *hardwareClock) init(skew uint64) {
	c.skew = skew
	c.base = tsc.Read() - skew - First // no CPU reads a CSN below First
}

// read returns the counter as a CSN. Other CPUs may not have reached it yet.
func (c *hardwareClock) read() uint64 {
	n := tsc.Read() - c.base
	if n >= 1<<Bits { // the counter is below base, or has run for twelve years at 3 GHz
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

func (c *hardwareClock) obtain() uint64 {
	n := c.read()
	if c.skew > 1 {
		c.await(n + c.skew - 1) // I3: every later reading is at least n
	}
	return n
}

// obtainAbove panics unless the new CSN is above the given snapshot's. It checks in every build, because here I3
// depends on the machine. A commit at or below the snapshot's CSN would change an answer that the snapshot has given.
func (c *hardwareClock) obtainAbove(snapshot uint64) uint64 {
	n := c.obtain()
	if n <= snapshot {
		panic(counterRegressed)
	}
	return n
}
