package oltp

import (
	"context"
	"fmt"
	"runtime"
	"runtime/pprof"
	"sync"
	"testing"

	"xidlab/internal/test/varianttest"
	"xidlab/variants"
)

// BenchmarkStore is for CPU profiles. The workers and the vacuum carry the label variant, and the
// setup does not. For the manager's share of the CPU time, divide the time after "accounting for" by that without
// -focus. The share leaves out sleeping on a lock.
//
//	go test ./harness/internal/oltp -run - -bench Store -benchtime 300000x -cpuprofile cpu.prof
//	go tool pprof -top -nodefraction 0 -tagfocus 'variant=^epoch$' -focus 'xidlab/(variants|core|internal/ledger)' cpu.prof
//
// A count of instructions does not depend on the machine's speed, but leaves out cache misses. Run this with 25,600 and
// with 332,800 commits, and subtract to remove the setup:
//
//	go test -c ./harness/internal/oltp
//	GODEBUG=asyncpreemptoff=1 GOGC=off valgrind --tool=cachegrind --cache-sim=no --fair-sched=yes \
//		./oltp.test -test.run - -test.bench 'Store/ycsb-a/workers=256/epoch$' -test.benchtime 332800x
func BenchmarkStore(b *testing.B) {
	for _, l := range All(DefaultRows) {
		for _, workers := range []int{runtime.GOMAXPROCS(0), 256} {
			for _, v := range varianttest.With[varianttest.Guarded](b, variants.All, variants.SessionsOnly) {
				b.Run(fmt.Sprintf("%s/workers=%d/%s", l.family, workers, v.Name), func(b *testing.B) {
					r, err := l.Start(v.New(), workers, 1)
					if err != nil {
						b.Fatal(err)
					}
					b.ReportAllocs()
					b.ResetTimer()
					pprof.Do(b.Context(), pprof.Labels("variant", v.Name), func(context.Context) {
						var wg sync.WaitGroup
						for i := range workers {
							wg.Go(func() {
								for n := b.N / workers; n > 0; {
									n -= r.Worker(i).Step(nil)
								}
							})
						}
						wg.Wait()
					})
					b.StopTimer()
					metrics, err := r.Finish()
					if err != nil {
						b.Fatal(err)
					}
					for _, m := range metrics {
						b.ReportMetric(m.Value, m.Name)
					}
				})
			}
		}
	}
}
