package workloads

import (
	"cmp"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
)

// onStore times commits in the store. Its workers yield to each other and to the vacuum, which is slow on a locked
// thread. So only the process is pinned, by the gate.
func onStore(b *testing.B, l *oltp.Load, v Variant) {
	workers := cmp.Or(l.FixedWorkers(), runtime.GOMAXPROCS(0))
	load := v.start(b, l, workers)
	// The workers take small shares, so that all stay busy until the end.
	const share = 64
	var taken atomic.Int64
	var stuck atomic.Bool
	var done sync.WaitGroup
	runtime.GC()
	b.ResetTimer()
	for i := range workers {
		done.Go(func() {
			for owed := 0; !stuck.Load(); {
				left := b.N - int(taken.Add(share)-share)
				if left <= 0 {
					return
				}
				if owed = commit(load.Worker(i), owed+min(left, share)); owed > 0 {
					stuck.Store(true)
				}
			}
		})
	}
	done.Wait()
	b.StopTimer()
	finish(b, load)
	if stuck.Load() {
		b.Fatal("no transaction commits any more")
	}
}

// commit steps until n transactions have committed, and returns n minus their number. It gives up if none commits for
// long, so that Finish can report the manager's error.
func commit(w workload.Worker, n int) int {
	const patience = 100_000
	for idle := 0; n > 0 && idle < patience; idle++ {
		if commits := w.Step(nil); commits > 0 {
			n, idle = n-commits, 0
		}
	}
	return n
}
