//go:build !predict

package cpuwork

import (
	"slices"
	"sync"
	"time"
)

// Compute does so many rounds. Each needs the result of the one before, so the processor cannot overlap them.
func Compute(x uint64, rounds int) uint64 {
	for range rounds {
		x = x*x + 1
	}
	return x
}

// RoundsPerSecond is the speed of [Compute] on this machine.
var RoundsPerSecond = sync.OnceValue(func() float64 {
	x := uint64(1)
	return calibrate(func(rounds int) time.Duration {
		began := time.Now()
		x = Compute(x, rounds)
		return time.Since(began)
	})
})

// calibrate returns the rounds per second in the median of some trials, since a few may have lost the CPU. A trial
// is shorter than a time slice of the kernel, unless the clock is too coarse for that.
func calibrate(timed func(rounds int) time.Duration) float64 {
	const trials, shortest = 31, 200 * time.Microsecond
	for rounds := 1 << 16; ; rounds *= 2 {
		times := make([]time.Duration, trials)
		for i := range times {
			times[i] = timed(rounds)
		}
		if slices.Sort(times); times[0] >= shortest {
			return float64(rounds) / times[trials/2].Seconds()
		}
	}
}
