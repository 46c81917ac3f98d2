// Package endure runs one manager as a server does, and reports whether its memory stays bounded
// and its horizon advances.
//
// The workers outnumber the CPUs and never yield, so the Go scheduler preempts them inside the
// manager. The vacuum has its own goroutine, because a worker that blocked in a prune would give
// its CPU to a preempted one and hide the effect of the preemption. For the same reason the
// workers count without locks.
//
// Each transaction takes a snapshot, asks whether one xid is visible, and commits, or rolls back once in ten times. A
// wrong result, a panic or a minute without a transaction violates the contract. The whole process can need four times
// the memory cap. verdict.go has the conditions for growth and for a stall.
package endure

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/internal/horizon"
	"xidlab/internal/lifecycle"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stack"
)

const (
	intervals    = 20 // in the time series of a run
	vacuumPeriod = 10 * time.Millisecond

	// Transactions of a single goroutine before the workers start, and after they end.
	warmUp, mostFurther = 1 << 14, 1 << 21
)

// A Config describes one run.
type Config struct {
	Name       string
	New        func() core.Manager
	Length     time.Duration
	Goroutines int
	Cap        int64         // growth of the live heap, in bytes, at which the run stops
	StallLimit time.Duration // see [StallLimit]
	Patience   time.Duration // after this time without a transaction, the manager counts as blocked
	Clock      pin.Clock
	Heap       func(collect bool) int64 // usually lifecycle.LiveHeap
	Progress   func(done float64)

	CapLowered bool           // Cap is what the memory allows, so a correct manager may reach it
	CPUTime    func() CPUTime // usually ReadCPUTime; if nil, the process counts as not throttled

	// WatchLoad returns a function that reports whether there has since been external load. It may be nil.
	WatchLoad func() (busy func() bool)
}

// A run is what the workers, the vacuum and the monitor share.
type run struct {
	Config
	m           core.Manager
	retainer    core.Retainer       // or nil
	sessions    core.SessionManager // or nil, unless m is a core.SessionsOnly
	turn        *sync.Mutex         // of the transactions; nil unless m allows only one
	noVacuum    bool                // its horizon never moves, which is no stall
	workers     []worker
	baseHeap    int64 // before the manager existed
	initialHeap int64 // of the manager after its warm-up
	start       int64 // in ticks of Clock

	lost float64 // see watchCPU

	settled   atomic.Int64 // transactions of settle
	stop      atomic.Bool
	violation atomic.Pointer[string] // the first
	latencies [intervals]sharedHistogram
	monitor   monitor
}

// Run sets GOGC to its default for the whole process until it returns. Its only error is that
// of ctx. The goroutines of a manager that blocks cannot be ended, and stay behind.
func Run(ctx context.Context, cfg Config) (measured.Endurance, error) {
	r := &run{Config: cfg, workers: make([]worker, cfg.Goroutines)}
	reserveGoroutines(cfg.Goroutines)
	r.baseHeap = cfg.Heap(true)
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	defer context.AfterFunc(ctx, func() { r.stop.Store(true) })()

	done := make(chan measured.Endurance, 1)
	go func() {
		e := r.describe()
		r.guarded(func() { r.measure(&e) })
		done <- e
	}()
	e := r.await(ctx, done)
	if v := r.violation.Load(); v != nil {
		e = r.describe()
		e.Transactions = r.transactions()
		e.Violation = fmt.Sprintf("after about %d transactions of the endurance run: %s", e.Transactions, *v)
	}
	return e, ctx.Err()
}

// reserveGoroutines makes the runtime allocate its records of n goroutines. It never frees them,
// so they would otherwise count as a leak of the first manager.
func reserveGoroutines(n int) {
	var started, ended sync.WaitGroup
	started.Add(1)
	for range n {
		ended.Go(started.Wait)
	}
	started.Done()
	ended.Wait()
}

func (r *run) describe() measured.Endurance {
	return measured.Endurance{Variant: r.Name, Goroutines: r.Goroutines, Planned: r.Length.Seconds(), Intervals: []measured.Interval{}}
}

// await returns the result, or gives up if the manager blocks. It counts ticks instead of reading
// a clock, so the time for which a machine is suspended does not count.
func (r *run) await(ctx context.Context, done <-chan measured.Endurance) (none measured.Endurance) {
	period := min(r.Patience, 250*time.Millisecond)
	tick := time.NewTicker(period)
	defer tick.Stop()
	for last, idle := int64(0), time.Duration(0); idle < r.Patience; idle += period {
		select {
		case e := <-done:
			return e
		case <-tick.C:
		}
		if n := r.transactions() + r.settled.Load(); n > last {
			last, idle = n, 0
		}
		if ctx.Err() != nil || idle > 0 && r.violation.Load() != nil { // a panic may have left a lock held
			return none
		}
		r.Progress(min(float64(r.monitor.due.Load())/float64(r.Length), 1))
	}
	r.fail(fmt.Sprintf("a call has not returned for %v", r.Patience))
	return none
}

func (r *run) measure(e *measured.Endurance) {
	r.m = r.New()
	defer lifecycle.Close(r.m)
	if only, ok := core.AsSessionsOnly(r.m); ok {
		r.sessions = only.Design // it has guards, and no aborts to prune
	} else if r.retainer, _ = r.m.(core.Retainer); r.retainer == nil {
		e.Lacks = append(e.Lacks, "core.Retainer")
	}
	if _, ok := r.m.(core.Pruner); !ok && r.sessions == nil {
		e.Lacks = append(e.Lacks, "core.Pruner")
	}
	r.noVacuum = horizon.Absent(r.m)
	if core.MaxOpen(r.m) == 1 {
		r.turn = new(sync.Mutex)
	}
	r.initialHeap = r.settle(warmUp)
	lost := r.watchCPU()
	r.start = r.Clock.Now()
	r.serve()
	elapsed := r.since(r.Clock.Now())
	if r.violation.Load() != nil {
		return
	}
	e.Seconds, e.Transactions = elapsed.Seconds(), r.transactions()
	finalHeap := r.heap(true) // the heap may have doubled since the last cycle of the Go GC
	r.lost = lost()
	horizon := r.horizon()
	further := r.rest(e, finalHeap)
	r.summarize(e, elapsed)
	r.judge(e, finalHeap, further)
	e.Stalls = e.Stalls || !r.noVacuum && !r.passes(horizon)
}

// rest sets the resting heap, and returns the number of further transactions that it has run for that. A manager may
// free memory only in the course of later operations, so it gets an eighth as many as the workers have run. On a busy
// machine those are few, so a manager that has begun to free memory also gets the time of the stall limit.
func (r *run) rest(e *measured.Endurance, finalHeap int64) (further int64) {
	end := r.since(r.Clock.Now()) + r.StallLimit
	for n := int64(warmUp); ; n *= 2 {
		e.RestingHeap = r.settle(n)
		further += n
		freed := e.RestingHeap-r.initialHeap <= r.noise()
		freeing := e.RestingHeap < finalHeap && r.since(r.Clock.Now()) < end
		if freed || further >= mostFurther || further >= e.Transactions/8 && !freeing {
			return further
		}
	}
}

// passes reports whether the horizon advances beyond x within a second, under one goroutine. No
// preemption can excuse a stall there, so this finds one that began too late to reach the limit.
// A lagging horizon gets what its contract allows. As in the monitor, a suspension of the process hardly counts.
func (r *run) passes(x core.Xid) bool {
	left, further := time.Second, r.settled.Load()
	if core.HorizonLags(r.m) {
		left, further = left+time.Second, further+core.MaxHorizonLag
	}
	for r.horizon() <= x {
		if left < 0 && r.settled.Load() >= further || r.violation.Load() != nil {
			return false
		}
		began := r.since(r.Clock.Now())
		r.settle(batch)
		left -= min(r.since(r.Clock.Now())-began, longestGap)
	}
	return true
}

// serve runs the workers and the vacuum until one of them stops the run.
func (r *run) serve() {
	var wg sync.WaitGroup
	wg.Go(func() {
		for !r.stop.Load() {
			r.guarded(r.vacuum)
			time.Sleep(vacuumPeriod)
		}
	})
	for i := range r.workers {
		wg.Go(func() { r.guarded(func() { r.workers[i].work(r) }) })
	}
	wg.Wait()
}

// settle runs n transactions and some vacuums in one goroutine, and returns the live heap.
func (r *run) settle(n int64) int64 {
	s := r.open()
	for ; n > 0 && r.violation.Load() == nil; n-- {
		r.settled.Add(1)
		if s.transact(r); s.count%batch == 0 {
			r.vacuum()
		}
	}
	s.Close()
	return r.heap(true)
}

func (r *run) heap(collect bool) int64 { return max(r.Heap(collect)-r.baseHeap, 0) }

func (r *run) since(now int64) time.Duration {
	return time.Duration(max(r.Clock.Nanoseconds(now-r.start), 0))
}

func (r *run) interval(at time.Duration) int { return int(min(at*intervals/r.Length, intervals-1)) }

func (r *run) transactions() (n int64) {
	for i := range r.workers {
		n += r.workers[i].transactions.Load()
	}
	return n
}

func (r *run) fail(violation string) {
	r.violation.CompareAndSwap(nil, &violation)
	r.stop.Store(true)
}

// guarded turns a panic of the manager into a violation.
func (r *run) guarded(f func()) {
	defer func() {
		if p := stack.Recovered(recover()); p != nil {
			r.fail(fmt.Sprintf("panic: %v (%s)", p, panicSite()))
		}
	}()
	f()
}

// panicSite must be called by the function that recovers.
func panicSite() string {
	for skip := 2; ; skip++ {
		pc, file, line, ok := runtime.Caller(skip)
		if !ok || !strings.HasPrefix(runtime.FuncForPC(pc).Name(), "runtime.") {
			return fmt.Sprintf("%s:%d", filepath.Base(file), line)
		}
	}
}
