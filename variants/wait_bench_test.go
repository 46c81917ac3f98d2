package variants

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/core"
)

// BenchmarkHotRow reports the throughput of epoch over that of rwmutex, for transactions that all update one row. Each
// yields while it has the row, as it would for its log, so that the others have to sleep. The samples alternate.
//
//	go test -run '^$' -bench HotRow -benchtime 31x -cpu 1,2 ./variants
func BenchmarkHotRow(b *testing.B) {
	for _, writers := range []int{2, 8, 64} {
		b.Run(fmt.Sprint("writers=", writers), func(b *testing.B) {
			var ratios, times []float64
			for b.Loop() {
				locked := hotRowCost(variant(b, "rwmutex").New(), writers)
				lockFree := hotRowCost(variant(b, "epoch").New(), writers)
				ratios, times = append(ratios, locked/lockFree), append(times, lockFree)
			}
			b.ReportMetric(median(times), "ns/op")
			b.ReportMetric(median(ratios), "epoch/rwmutex")
		})
	}
}

// hotRowCost returns the nanoseconds of one transaction.
func hotRowCost(m core.Manager, writers int) float64 {
	const transactions = 1 << 14
	var row atomic.Uint64 // It is the xid of the last writer.
	update := func(ctx context.Context) {
		x := m.Begin()
		for {
			holder := row.Load()
			must(core.Wait(ctx, m, core.Xid(holder)))
			if row.CompareAndSwap(holder, uint64(x)) {
				break
			}
		}
		m.Snapshot(x)
		runtime.Gosched()
		must(m.Commit(x))
	}
	return timeAfterGC(1, func(int) {
		var wg sync.WaitGroup
		for range writers {
			wg.Go(func() {
				ctx, cancel := context.WithCancel(context.Background()) // A server's waits can be cancelled.
				defer cancel()
				for range transactions / writers {
					update(ctx)
				}
			})
		}
		wg.Wait()
	}) / transactions
}
