//go:build !sim

package tsc

// Read returns the counter. It is fenced: earlier loads and atomic operations complete
// before the reading, and later ones start after it. Earlier plain stores may still be
// buffered. Call it only after [Check] or [Supported] has succeeded.
func Read() uint64 { return read() }

// Check returns the skew of the counter in ticks, or the reason why the counter cannot be
// used. The first call measures the CPUs that the process could run on when it started,
// and gives up after about three seconds. Later calls return the same result.
func Check() (skew uint64, err error) { return checkOnce() }
