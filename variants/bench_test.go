package variants

import (
	"fmt"
	"runtime"
	"sync"
	"testing"
)

// This is for benchstat and for a quick look; the figures of the laboratory
// come from xbench run, which pins, interleaves and measures references.

// BenchmarkGoroutines: many more goroutines than processors, each of which gives
// way now and then, as one does that waits for a client. What the scheduler takes
// for that is the row of variant=none.
func BenchmarkGoroutines(b *testing.B) {
	for _, n := range []int{2, 64, 10_000} {
		b.Run(fmt.Sprintf("goroutines=%d/variant=none", n), func(b *testing.B) {
			inTurns(b.N, n, func() {})
		})
		for _, v := range All {
			v := v.Resolve(CheckHardwareClock)
			b.Run(fmt.Sprintf("goroutines=%d/variant=%s", n, v.Name), func(b *testing.B) {
				m := v.New()
				inTurns(b.N, n, func() {
					x := m.Begin()
					m.Snapshot(x)
					if err := m.Commit(x); err != nil {
						b.Error(err)
					}
				})
			})
		}
	}
}

// inTurns calls op total times, from so many goroutines.
func inTurns(total, goroutines int, op func()) {
	var wg sync.WaitGroup
	for g := range goroutines {
		turns := total / goroutines
		if g < total%goroutines {
			turns++
		}
		wg.Go(func() {
			for i := range turns {
				op()
				if i%16 == 0 {
					runtime.Gosched()
				}
			}
		})
	}
	wg.Wait()
}
