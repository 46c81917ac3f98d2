package recorder

import (
	"math"
	"runtime"
	"sync/atomic"

	"xidlab/harness/check/internal/history"
)

// A Clock stamps calls and returns. The zero Clock is a counter that all workers share.
type Clock struct {
	Yields bool // the counter yields the processor after every stamp

	// These fields replace the counter by a clock whose readings on two CPUs may disagree.
	Read        func() int64 // in ticks
	Nanoseconds func(ticks int64) float64
	Widen       int64 // the ticks by which each call is moved earlier, and each return later
	Origin      int64 // the reading at 0 ns

	_     [128]byte
	count atomic.Int64
	_     [128]byte
}

// Now returns a stamp.
func (c *Clock) Now() int64 {
	if c.Read != nil {
		return c.Read()
	}
	stamp := c.count.Add(1)
	if c.Yields {
		runtime.Gosched()
	}
	return stamp
}

// stamps returns the times of an operation in a history. It widens ticks, and converts them to nanoseconds.
func (c *Clock) stamps(call, ret int64) (int64, int64) {
	pending := ret == 0
	if c.Read != nil {
		call = int64(math.Floor(c.Nanoseconds(call - c.Widen - c.Origin)))
		ret = int64(math.Ceil(c.Nanoseconds(ret + c.Widen - c.Origin)))
	}
	if pending {
		ret = history.Pending
	}
	return call, ret
}
