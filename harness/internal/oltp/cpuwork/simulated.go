//go:build predict

package cpuwork

import "xidlab/internal/machine/live"

// Compute keeps the simulated core busy for a nanosecond in each round.
func Compute(x uint64, rounds int) uint64 {
	live.Compute(float64(rounds))
	return x
}

// RoundsPerSecond is the speed of [Compute].
func RoundsPerSecond() float64 { return 1e9 }
