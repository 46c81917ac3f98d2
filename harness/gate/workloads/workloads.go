package workloads

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
	"xidlab/internal/affinity"
	"xidlab/internal/pin"
)

// A Variant is a manager and its name in the benchmarks.
type Variant struct {
	Name string
	New  func() core.Manager
}

// Benchmark runs every default workload, every single operation and the store on the variants, with
// GOMAXPROCS workers. An iteration is a unit of work, as in xbench run.
func Benchmark(b *testing.B, variants ...Variant) {
	var loads []workload.Load
	for _, mix := range slices.Concat(workload.All(), workload.Operations()) {
		loads = append(loads, mix)
	}
	b.Run("pgbench-mixed", func(b *testing.B) {
		t, err := trace.Pgbench()
		if err != nil {
			b.Fatal(err)
		}
		l, err := replay.NewLoad("pgbench-mixed", t, 0)
		if err != nil {
			b.Fatal(err)
		}
		onAll(b, inFull{l}, variants)
	})
	for _, l := range append(loads, sessionRollback{}) {
		b.Run(l.Name(), func(b *testing.B) { onAll(b, l, variants) })
	}
	b.Run("stalled-vacuum", func(b *testing.B) { onAllStalled(b, variants) })
	for _, l := range oltp.Gated() {
		b.Run(l.Name(), func(b *testing.B) {
			for _, v := range variants {
				b.Run("variant="+v.Name, func(b *testing.B) { onStore(b, l, v) })
			}
		})
	}
}

// inFull refuses a manager on which the built-in trace would skip work. Otherwise the loss
// of a capability would pass as a speed-up.
type inFull struct{ workload.Load }

func (l inFull) Start(m core.Manager, workers int, seed uint64) (workload.Run, error) {
	_, complete := m.(interface {
		core.Retainer
		core.Pruner
		core.GroupCommitter
		core.Serializer
	})
	if !complete {
		return nil, fmt.Errorf("the trace needs core.Retainer, Pruner, GroupCommitter and Serializer: %w", workload.ErrUnsupported)
	}
	return l.Load.Start(m, workers, seed)
}

// open returns a manager that is closed after b. A failure or a skip may leave transactions open,
// for which Close might wait.
func (v Variant) open(b *testing.B) core.Manager {
	m := v.New()
	closer := func() {
		switch c := m.(type) {
		case io.Closer:
			_ = c.Close()
		case interface{ Close() }:
			c.Close()
		}
	}
	b.Cleanup(func() {
		if b.Failed() || b.Skipped() {
			go closer()
		} else {
			closer()
		}
	})
	return m
}

func onAll(b *testing.B, l workload.Load, variants []Variant) {
	for _, v := range variants {
		b.Run("variant="+v.Name, func(b *testing.B) { run(b, l, v) })
	}
}

// start starts the workload on a new manager, or skips b if the manager cannot run it.
func (v Variant) start(b *testing.B, l workload.Load, workers int) workload.Run {
	m := v.open(b)
	if err := fallback(m); err != nil {
		b.Skip(err)
	}
	load, err := l.Start(m, workers, 1)
	if errors.Is(err, workload.ErrUnsupported) {
		b.Skip(strings.TrimPrefix(err.Error(), "workload "+l.Name()+": ")) // so that workloads can share a remark
	}
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	return load
}

func run(b *testing.B, l workload.Load, v Variant) {
	threads := runtime.GOMAXPROCS(0)
	load := v.start(b, l, threads)
	if threads == 1 {
		w := load.Worker(0)
		runtime.GC() // what Start left
		b.ResetTimer()
		work(w, b.N)
		b.StopTimer()
	} else {
		together(b, load, threads)
	}
	finish(b, load)
}

// finish ends a run, which then checks the manager's results.
func finish(b testing.TB, load workload.Run) {
	if _, err := load.Finish(); err != nil {
		b.Fatal("the manager broke the contract:", err)
	}
}

// fallback returns an error if m could not get the hardware clock. Its figures would then
// appear under the wrong name, and could be compared with those of the other clock.
func fallback(m core.Manager) error {
	if f, ok := m.(interface{ Fallback() error }); ok && f.Fallback() != nil {
		return fmt.Errorf("it would use the logical clock, not the hardware clock: %w", f.Fallback())
	}
	return nil
}

// work does n units, and what is left of the last step.
func work(w workload.Worker, n int) {
	for n > 0 {
		n -= w.Step(nil)
	}
}

// together divides the units among workers, each pinned to a CPU where that is
// permitted. It reports the smallest share of a CPU that one of them got, by which
// the gate knows that others were in the way.
func together(b *testing.B, load workload.Run, threads int) {
	cpus := pin.ReadTopology().Order()
	coRun := make([]float64, threads)
	var ready, done sync.WaitGroup
	start := make(chan struct{})
	ready.Add(threads)
	for i := range threads {
		w := load.Worker(i)
		n := b.N / threads
		if i < b.N%threads {
			n++
		}
		done.Go(func() {
			_, pinned := affinity.Thread(cpus[i%len(cpus)]) // it ends with its thread
			before := pin.ThreadUsage()
			ready.Done()
			<-start
			work(w, n)
			coRun[i] = pin.Unknown
			if pinned == nil {
				coRun[i] = pin.ThreadUsage().Sub(before).Share(b.Elapsed())
			}
		})
	}
	ready.Wait()
	runtime.GC()
	b.ResetTimer()
	close(start)
	done.Wait()
	b.StopTimer()
	if least := slices.Min(coRun); least != pin.Unknown {
		b.ReportMetric(least, "co-run")
	}
}
