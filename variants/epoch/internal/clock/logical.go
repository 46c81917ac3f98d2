package clock

import (
	"xidlab/internal/invariants"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/sizes"
)

// A logicalClock is one word: the time t, and in bit 0 a flag that says that a snapshot may have captured t. A snapshot
// sets the flag. A commit uses t as its CSN if the flag is clear, and otherwise advances t first. While the flag is
// clear, commits share a CSN and only read the word. While it is set, snapshots only read it.
//
// Setting and clearing the flag would cost two writes per transaction with a snapshot. So a commit that
// advances t usually leaves the flag set, and the next snapshot only reads. Every sixteenth
// tick clears the flag, so that commits stop writing once snapshots have stopped.
type logicalClock struct{ word atomic.Uint64 }

func (c *logicalClock) capture() uint64 {
	w := c.word.Load()
	if w&1 == 0 {
		// I3: if the CAS fails, another thread has set the flag or advanced t. Either way,
		// every CSN that is obtained later is above t.
		c.word.CompareAndSwap(w, w|1)
	}
	return w >> 1
}

func (c *logicalClock) obtain() uint64 {
	w := c.word.Load()
	if w&1 == 0 {
		return w >> 1 // I3: no snapshot has captured t yet
	}
	return c.tick(w)
}

func (c *logicalClock) obtainAbove(snapshot uint64) uint64 { return checkAbove(snapshot, c.obtain()) }

func checkAbove(snapshot, csn uint64) uint64 {
	if invariants.Enabled && csn <= snapshot {
		panic("epoch: obtained a CSN that is not above a reader's")
	}
	return csn
}

// tick advances the clock from the value w, and returns the new time. If its CAS fails, another
// thread has advanced the clock at least as far.
func (c *logicalClock) tick(w uint64) uint64 {
	t := w>>1 + 1
	next := t << 1
	if t%sizes.EagerTicks != 0 {
		next |= 1
	}
	c.word.CompareAndSwap(w, next)
	return t
}

// advance is obtain for a caller that expects to find the flag set. It moves the cache line once, whereas a load and
// a CAS move it twice. I3: the new time is above every snapshot so far, whatever the flag says. A CAS that fails
// because of it finds the time advanced, which capture, tick and fence allow for.
func (c *logicalClock) advance() uint64 {
	w := c.word.Add(2)
	if w&1 == 0 { // set the flag while the line is here; under contention, the CAS of every capture would fail
		c.word.CompareAndSwap(w, w|1)
	}
	return w >> 1
}

func (c *logicalClock) now() uint64 { return c.word.Load() >> 1 }

// latestSnapshot returns t-1 while the flag is clear, because a commit may still obtain t.
func (c *logicalClock) latestSnapshot() uint64 {
	w := c.word.Load()
	return w>>1 - 1 + w&1
}

func (c *logicalClock) fence() uint64 {
	t := c.capture()
	c.word.CompareAndSwap(t<<1|1, (t+1)<<1)
	return t
}
