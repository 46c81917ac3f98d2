package oltp

import (
	"math"
	"slices"
	"sync"
	"time"
)

// The parameter work is a fixed number of multiplications, and no wait for a clock. So a worker that loses its CPU
// still owes the rest. The process calibrates that number once, and all variants then do the same work.

// compute does so many rounds. Each needs the result of the one before, so the processor cannot overlap them.
func compute(x uint64, rounds int) uint64 {
	for range rounds {
		x = x*x + 1
	}
	return x
}

// roundsPerSecond is the speed of compute on this machine.
var roundsPerSecond = sync.OnceValue(func() float64 {
	x := uint64(1)
	return calibrate(func(rounds int) time.Duration {
		began := time.Now()
		x = compute(x, rounds)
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

// roundsPerOperation spreads the work of a transaction over its operations.
func (l *Load) roundsPerOperation(perSecond func() float64) int {
	if l.work == 0 {
		return 0
	}
	return int(math.Round(l.work.Seconds() * perSecond() / float64(l.length)))
}
