package predict

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	_ "unsafe" // for go:linkname

	"xidlab/internal/stats"
)

//go:linkname doSpin sync.runtime_doSpin
func doSpin()

// BenchmarkRuntime measures the figures of a profile that no result file has: spin, yield,
// signal, wake and switch. Goroutines are locked to threads, as pinned workers are.
func BenchmarkRuntime(b *testing.B) {
	b.Run("spin", func(b *testing.B) {
		for b.Loop() {
			doSpin()
		}
	})
	b.Run("yield", func(b *testing.B) {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		for b.Loop() {
			runtime.Gosched()
		}
	})
	b.Run("wake", func(b *testing.B) {
		delay, signal := wake(b, b.Loop, false)
		b.ReportMetric(delay, "ns/op")
		b.ReportMetric(signal, "signal-ns")
	})
	b.Run("switch", func(b *testing.B) {
		delay, _ := wake(b, b.Loop, true)
		b.ReportMetric(delay, "ns/op")
	})
}

// wake unlocks a mutex on which another thread sleeps, and then computes or blocks until that runs.
func wake(b *testing.B, more func() bool, block bool) (delay, signal float64) {
	if runtime.GOMAXPROCS(0) < 2 {
		b.Fatal("waking needs two CPUs")
	}
	const untilAsleep = 30 * time.Microsecond
	var mu sync.Mutex
	var asked atomic.Bool
	var woke atomic.Int64
	rounds, origin := make(chan bool, 1), time.Now()
	defer close(rounds)
	reply := make(chan bool, 1)
	go func() {
		runtime.LockOSThread()
		for range rounds {
			asked.Store(true)
			mu.Lock()
			at := time.Since(origin)
			mu.Unlock()
			woke.Store(int64(at))
			reply <- true
		}
	}()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var signals, delays []float64
	for more() {
		mu.Lock()
		asked.Store(false)
		woke.Store(0)
		for rounds <- true; !asked.Load(); {
		}
		for from := time.Now(); time.Since(from) < untilAsleep; {
		}
		before := time.Since(origin)
		mu.Unlock()
		after := time.Since(origin)
		for !block && woke.Load() == 0 {
		}
		<-reply
		signals = append(signals, float64(after-before))
		if block {
			before = after
		}
		delays = append(delays, float64(time.Duration(woke.Load())-before))
	}
	return stats.Summarize(delays).Median, stats.Summarize(signals).Median
}
