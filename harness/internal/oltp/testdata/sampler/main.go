// Command sampler takes the samples of BenchmarkRivals, which also runs the sampler of other commits. For each line
// "VARIANT WORKLOAD WORKERS SEED" of its input, it prints the commits per second on a new store. For the
// workloads "trace" and "equal-trace", it prints the transactions per second of a replay.
package main

import (
	"fmt"
	"log"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/oltp/floor"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/variants"
)

// These are the conditions of the scorecard's store stage.
const (
	ramp, window = 5 * time.Millisecond, 40 * time.Millisecond
	ballastBytes = 64 << 20
)

func main() {
	defer runtime.KeepAlive(make([]byte, ballastBytes))
	loads := oltp.All(oltp.DefaultRows)
	for {
		var variant, family string
		var workers int
		var seed uint64
		if _, err := fmt.Scanln(&variant, &family, &workers, &seed); err != nil {
			return
		}
		m, safe := manager(variant, family)
		var load workload.Load
		steps := 1
		if i := slices.Index(oltp.Families(), family); i >= 0 {
			load = loads[i]
		} else if !safe {
			log.Fatalf("%s fails the checks of the trace: give it only to -bench Rivals", variant)
		} else {
			load, steps = reducedTrace(), 16 // its step is about as short as a reading of the time
		}
		run, err := load.Start(m, workers, seed)
		if err != nil {
			log.Fatal(err)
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

func manager(name, family string) (m core.Manager, safe bool) {
	if name == "floor" {
		return floor.New(), false
	}
	all := slices.Concat(variants.All, variants.SessionsOnly)
	i := slices.IndexFunc(all, func(v variants.Variant) bool { return v.Name == name })
	if i < 0 {
		log.Fatalf("unknown variant %q: xbench list names them", name)
	}
	if family == "equal-trace" {
		return onlySessions(all[i].New()), true
	}
	return all[i].New(), true
}

var reducedTrace = sync.OnceValue(func() workload.Load {
	recorded, err := trace.Pgbench()
	if err != nil {
		log.Fatal(err)
	}
	full, err := replay.NewLoad("pgbench", recorded, 0)
	if err != nil {
		log.Fatal(err)
	}
	return full.Reduced().WithoutHeapGrowth()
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

func onlySessions(m core.Manager) core.Manager {
	if _, ok := core.AsSessionsOnly(m); ok {
		return m
	}
	return core.SessionsOnly{Design: sessions{m, m.(core.Retainer)}}
}

// sessions hides the plain calls of a manager, so the replay makes the same calls as for hekaton. The rows keep
// their xids, and no abort is pruned.
type sessions struct {
	manager  core.Manager
	retainer core.Retainer
}

func (s sessions) Open(func(x, stamp core.Xid)) core.Session { return core.Open(s.manager) }

func (s sessions) Horizon() core.Xid {
	horizon, _ := s.retainer.OldestRequired()
	return horizon
}
