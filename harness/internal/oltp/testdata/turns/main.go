// Command turns takes the samples of BenchmarkLongReader. It sets up one store for its arguments VARIANT and WORKLOAD.
// For each line of its input, it runs the workers for one turn and prints their commits per second. At the end of the
// input, it prints the live heap in MiB.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/harness/internal/oltp"
	"xidlab/variants"
)

const turn, ballastBytes = 250 * time.Millisecond, 64 << 20

func main() {
	defer runtime.KeepAlive(make([]byte, ballastBytes))
	workers := runtime.GOMAXPROCS(0)
	run := must(must(oltp.Find(os.Args[2])).Start(must(variants.Find(os.Args[1])).New(), workers, 1))
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var wg sync.WaitGroup
		var commits atomic.Int64
		start := time.Now()
		for i := range workers {
			wg.Go(func() {
				w, n := run.Worker(i), 0
				for time.Since(start) < turn {
					n += w.Step(nil)
				}
				commits.Add(int64(n))
			})
		}
		wg.Wait()
		debug.SetGCPercent(debug.SetGCPercent(-1)) // the turn pays for the cycle of the Go GC that it has started
		fmt.Println(float64(commits.Load()) / time.Since(start).Seconds())
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	must(run.Finish())
	fmt.Println(float64(m.HeapAlloc-ballastBytes) / (1 << 20))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
