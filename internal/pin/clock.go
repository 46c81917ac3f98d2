package pin

import (
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/loov/hrtime"
)

// A Clock counts ticks. Reading it is cheap and unfenced: the processor may move
// work of a few nanoseconds across a read, so time batches, not single
// operations. It is safe for concurrent use; ticks read on different CPUs are
// comparable.
type Clock interface {
	// Name is "tsc" or "monotonic".
	Name() string
	// Now reads the clock, in ticks from an arbitrary origin.
	Now() int64
	// Nanoseconds converts ticks to nanoseconds.
	Nanoseconds(ticks int64) float64
	// Overhead is the cost of one read, in ticks; subtract it from an interval between two reads.
	Overhead() int64
}

// calibration is how long the counter is watched against the system's clock:
// with reads good to some 100 ns, the rate is good to a few parts per million.
const calibration = 100 * time.Millisecond

// NewClock returns the processor's time stamp counter where that is invariant and the kernel
// trusts it, otherwise the monotonic clock of the system. Calibrating the clock takes a little
// more than 100 ms, so create one Clock and share it.
func NewClock() Clock {
	if hrtime.TSCSupported() && kernelTrustsTSC(runtime.GOOS, os.DirFS("/sys")) {
		return newTSC(new(tsc).Now, startStopwatch().elapsed)
	}
	return newMonotonic()
}

// kernelTrustsTSC reports whether Linux lists the counter as a clock source: it drops one
// that drifts between CPUs. An unreadable list is no evidence. Other systems have no list.
func kernelTrustsTSC(goos string, sys fs.FS) bool {
	listed := readLine(sys, "devices/system/clocksource/clocksource0/available_clocksource")
	return goos != "linux" || slices.Contains(strings.Fields(listed), "tsc")
}

type tsc struct {
	nanosPerTick float64
	overhead     int64
}

// newTSC calibrates the counter that read reads against the system's clock.
func newTSC(read func() int64, system func() time.Duration) *tsc {
	wall0, ticks0 := readBoth(read, system)
	time.Sleep(calibration)
	wall1, ticks1 := readBoth(read, system)
	c := &tsc{nanosPerTick: float64(wall1-wall0) / float64(ticks1-ticks0)}
	c.overhead = readOverhead(c.Now)
	return c
}

// readBoth reads the two clocks at one instant: the closest of several tries, as
// a preemption may fall between the reads.
func readBoth(read func() int64, system func() time.Duration) (wall time.Duration, ticks int64) {
	closest := int64(1<<63 - 1)
	for range 32 {
		before := read()
		now := system()
		after := read()
		if after-before < closest {
			closest, wall, ticks = after-before, now, before+(after-before)/2
		}
	}
	return wall, ticks
}

func (c *tsc) Name() string                    { return "tsc" }
func (c *tsc) Now() int64                      { return int64(hrtime.TSC()) }
func (c *tsc) Nanoseconds(ticks int64) float64 { return float64(ticks) * c.nanosPerTick }
func (c *tsc) Overhead() int64                 { return c.overhead }

// monotonic counts nanoseconds by the system's clock. (hrtime.Now reads the
// wall clock on most systems, which can be set back.)
type monotonic struct {
	system   stopwatch
	overhead int64
}

func newMonotonic() *monotonic {
	c := &monotonic{system: startStopwatch()}
	c.overhead = readOverhead(c.Now)
	return c
}

func (c *monotonic) Name() string                    { return "monotonic" }
func (c *monotonic) Now() int64                      { return int64(c.system.elapsed()) }
func (c *monotonic) Nanoseconds(ticks int64) float64 { return float64(ticks) }
func (c *monotonic) Overhead() int64                 { return c.overhead }

// readOverhead returns the cost of one read: the least mean over several
// batches, as whatever disturbs a batch only adds.
func readOverhead(now func() int64) int64 {
	const batches, reads = 16, 256
	least := int64(1<<63 - 1)
	for range batches {
		start := now()
		for range reads - 1 {
			now()
		}
		least = min(least, now()-start)
	}
	return (least + reads/2) / reads
}
