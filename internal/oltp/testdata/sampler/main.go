// Command sampler takes the samples of BenchmarkRivals, which also builds it in other commits. For each line
// "VARIANT WORKLOAD WORKERS SEED" of its input, it prints the commits per second on a new store. For the
// workload "trace", it prints the transactions per second of a replay.
package main

import (
	"fmt"
	"log"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/harness/workload"
	"xidlab/internal/oltp"
	"xidlab/variants"
)

// These are the conditions of the scorecard's store stage.
const (
	ramp, window = 5 * time.Millisecond, 40 * time.Millisecond
	ballastBytes = 64 << 20
)

func main() {
	defer runtime.KeepAlive(make([]byte, ballastBytes))
	all, loads := slices.Concat(variants.All, variants.SessionsOnly), oltp.All(oltp.DefaultRows)
	for {
		var variant, family string
		var workers int
		var seed uint64
		if _, err := fmt.Scanln(&variant, &family, &workers, &seed); err != nil {
			return
		}
		i := slices.IndexFunc(all, func(v variants.Variant) bool { return v.Name == variant })
		if i < 0 {
			log.Fatalf("unknown variant %q: xbench list names them", variant)
		}
		var load workload.Load
		if family == "trace" {
			load = reducedTrace()
		} else {
			load = loads[slices.Index(oltp.Families(), family)]
		}
		run, err := load.Start(all[i].New(), workers, seed)
		if err != nil {
			log.Fatal(err)
		}
		steps := 1
		if family == "trace" {
			steps = 16 // its step is about as short as a reading of the time
		}
		drive(run, workers, steps, ramp)
		rate := drive(run, workers, steps, window)
		if _, err := run.Finish(); err != nil {
			log.Fatal(err)
		}
		runtime.GC() // otherwise it could run beside the sample of another process
		fmt.Println(rate)
	}
}

var reducedTrace = sync.OnceValue(func() workload.Load {
	recorded, err := trace.Pgbench()
	if err != nil {
		log.Fatal(err)
	}
	var full workload.Load
	if full, err = replay.NewLoad("pgbench", recorded, 0); err != nil {
		log.Fatal(err)
	}
	reducible, ok := full.(interface{ Reduced() *replay.Load })
	if !ok {
		log.Fatal("this commit has no reduced trace: choose 9177428 or a later one")
	}
	return reducible.Reduced().WithoutHeapGrowth()
})

// drive returns the commits per second. The workers read the time themselves after so many steps, because a timer
// would need a CPU.
func drive(run workload.Run, workers, steps int, length time.Duration) float64 {
	var wg sync.WaitGroup
	var commits atomic.Int64
	start := time.Now()
	for i := range workers {
		wg.Go(func() {
			w, n := run.Worker(i), 0
			for time.Since(start) < length {
				for range steps {
					n += w.Step(nil)
				}
			}
			commits.Add(int64(n))
		})
	}
	wg.Wait()
	return float64(commits.Load()) / time.Since(start).Seconds()
}
