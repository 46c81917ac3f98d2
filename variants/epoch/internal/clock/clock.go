// Package clock issues commit sequence numbers (CSNs). A commit or abort obtains a CSN, a snapshot
// captures one, and the snapshot sees the commits whose CSN is at most its own. The guarantee is:
//
//	I3  A CSN that is obtained after a snapshot was captured is above the snapshot's CSN.
//	    A snapshot that is captured after a CSN was obtained has at least that CSN.
//
// The obvious clock is a counter that every commit increments, so that all commits write one cache
// line. But I3 does not require distinct CSNs. The logical clock therefore stops writing soon after
// either snapshots or commits stop, and the hardware clock never writes.
package clock

const (
	Bits  = 60        // the width of a CSN
	First = 2         // the smallest CSN, so that 0 and 1 are below every real one
	Never = 1<<64 - 1 // stands for the CSN of an event that has not happened
)

// A Clock is a logicalClock or a hardwareClock.
//
// With the logical clock, the fast paths must be fully inlined. But a method that calls the hardware clock directly
// exceeds the compiler's inlining budget. A call through a function parameter counts as cheap, and is itself inlined
// once its target is known. So each method passes both implementations to a helper that picks one.
// TestFastPathsAreInlined in package epoch checks the result.
type Clock struct {
	logical    logicalClock
	_          [120]byte // otherwise, reading isHardware would fetch the contended line
	hardware   hardwareClock
	isHardware bool
	_          [104]byte
}

// Init starts the logical clock.
func (c *Clock) Init() { c.logical.word.Store(First << 1) }

// UseHardware switches a new clock to the time stamp counter. skew is the result of tsc.Check.
func (c *Clock) UseHardware(skew uint64) {
	c.isHardware = true
	c.hardware.init(skew)
}

// IsHardware reports whether CSNs come from the time stamp counter.
func (c *Clock) IsHardware() bool { return c.isHardware }

// Capture returns the CSN for a snapshot.
func (c *Clock) Capture() uint64 { return c.either((*logicalClock).capture, (*hardwareClock).capture) }

// Obtain returns a CSN for a commit or an abort.
func (c *Clock) Obtain() uint64 { return c.either((*logicalClock).obtain, (*hardwareClock).obtain) }

// ObtainAbove is Obtain with a check that the result is above the CSN of an earlier snapshot.
func (c *Clock) ObtainAbove(snapshot uint64) uint64 {
	return c.eitherAbove(snapshot, (*logicalClock).obtainAbove, (*hardwareClock).obtainAbove)
}

// Advance is Obtain for a caller that has captured a snapshot since its last commit. It needs the logical clock.
func (c *Clock) Advance() uint64 { return c.logical.advance() }

// Now returns a lower bound on the CSNs of all future snapshots.
func (c *Clock) Now() uint64 { return c.either((*logicalClock).now, (*hardwareClock).obtain) }

// LatestSnapshot returns the largest CSN that a snapshot can have captured so far. Every CSN that
// is obtained later is above it.
func (c *Clock) LatestSnapshot() uint64 {
	return c.either((*logicalClock).latestSnapshot, (*hardwareClock).capture)
}

// Fence separates the past from the future. Every CSN that was captured or obtained before the call
// is at most the result, and every later one is above it.
func (c *Clock) Fence() uint64 { return c.either((*logicalClock).fence, (*hardwareClock).capture) }

// Ticks returns how often the logical clock has advanced.
func (c *Clock) Ticks() uint64 { return c.logical.now() - First }

// Cycles reads the hardware clock to time a wait. The result must not be used as a CSN.
func (c *Clock) Cycles() uint64 { return c.hardware.read() }

func (c *Clock) either(logical func(*logicalClock) uint64, hardware func(*hardwareClock) uint64) uint64 {
	if c.isHardware {
		return hardware(&c.hardware)
	}
	return logical(&c.logical)
}

func (c *Clock) eitherAbove(n uint64, logical func(*logicalClock, uint64) uint64, hardware func(*hardwareClock, uint64) uint64) uint64 {
	if c.isHardware {
		return hardware(&c.hardware, n)
	}
	return logical(&c.logical, n)
}
