//go:build !windows

package pin

import "time"

// A stopwatch reads the system's monotonic clock.
type stopwatch struct{ origin time.Time }

func startStopwatch() stopwatch { return stopwatch{time.Now()} }

func (s stopwatch) elapsed() time.Duration { return time.Since(s.origin) }
