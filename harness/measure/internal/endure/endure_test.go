package endure

import (
	"context"
	"errors"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/internal/measured"
	"xidlab/variants/rwmutex"
)

const (
	step  = 40 * time.Microsecond
	total = 150_000 // transactions, about
)

// A model is a manager, and a machine on which each transaction takes one step.
type model struct {
	*rwmutex.Manager
	begun   atomic.Int64
	heap    func(begun int64) int64
	horizon func(exact core.Xid) core.Xid
	begin   func(begun int64)
}

func (*model) Name() string                    { return "model" }
func (m *model) Now() int64                    { return m.begun.Load() * int64(step) }
func (*model) Nanoseconds(ticks int64) float64 { return float64(ticks) }
func (*model) Overhead() int64                 { return 0 }

func (m *model) Begin() core.Xid {
	if n := m.begun.Add(1); m.begin != nil {
		m.begin(n)
	}
	return m.Manager.Begin()
}

func (m *model) OldestRequired() (core.Xid, bool) {
	x, ok := m.Manager.OldestRequired()
	if m.horizon != nil {
		x = m.horizon(x)
	}
	return x, ok
}

func (m *model) config() Config {
	m.Manager = rwmutex.New()
	return Config{
		New: func() core.Manager { return m }, Length: total * step, Goroutines: 1, Cap: 64 << 20, StallLimit: time.Second,
		Patience: time.Hour, Clock: m, Progress: func(float64) {},
		Heap: func(bool) int64 {
			if m.heap == nil || m.begun.Load() == 0 {
				return 0
			}
			return m.heap(m.begun.Load())
		},
	}
}

func mustRun(t *testing.T, cfg Config) measured.Endurance {
	t.Helper()
	e, err := Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// underLoad is a heap that is empty before the workers start and soon after they end.
func underLoad(heap func(n int64) int64) func(int64) int64 {
	return func(begun int64) int64 {
		if n := begun - warmUp; n < total+warmUp/2 {
			return heap(n)
		}
		return 0
	}
}

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		*model
		bytes          float64
		capped, stalls bool
	}{
		"leak":              {model: &model{heap: func(n int64) int64 { return 16 * n }}, bytes: 16},
		"leak to the cap":   {model: &model{heap: func(n int64) int64 { return 4000 * n }}, bytes: 4000, capped: true},
		"rising backlog":    {model: &model{heap: underLoad(func(n int64) int64 { return 300 * n })}, bytes: 300},
		"level backlog":     {model: &model{heap: underLoad(func(n int64) int64 { return min(1000*n, 50<<20) })}},
		"large table, full": {model: &model{heap: func(n int64) int64 { return 1<<30 + 400*min(n, 40_000) }}},
		"lagging horizon":   {model: &model{horizon: func(x core.Xid) core.Xid { return x - x%10_000 }}},
		"stalled horizon":   {model: &model{horizon: func(x core.Xid) core.Xid { return x - x%40_000 }}, stalls: true},
		"late stall":        {model: &model{horizon: func(x core.Xid) core.Xid { return min(x, total) }}, stalls: true},
		"creeping horizon":  {model: &model{horizon: func(x core.Xid) core.Xid { return x / 100 }}, stalls: true},
	} {
		e := mustRun(t, c.config())
		if e.Grows != (c.bytes > 0) || math.Abs(e.BytesPerTxn-c.bytes) > c.bytes/100 || e.Capped != c.capped || e.Stalls != c.stalls ||
			c.capped != (e.Transactions < total/2) || e.Short && !c.capped && !c.stalls || e.Violation != "" {
			t.Errorf("%s: %+v", name, e)
		}
	}
}

func TestHiddenLeakIsNotSteady(t *testing.T) {
	backlog := underLoad(func(n int64) int64 { return min(1000*n, 20<<20) })
	m := &model{heap: func(n int64) int64 { return 16*n + backlog(n) }}
	if e := mustRun(t, m.config()); !e.Short {
		t.Errorf("%+v", e)
	}
}

func TestLateSwingIsNoGrowth(t *testing.T) {
	m := &model{heap: func(begun int64) int64 {
		switch n := begun - warmUp; {
		case n <= 0 || n > total/10+warmUp/2:
			return 0
		case n < total/11:
			return 20 << 20
		}
		return 50 << 20
	}}
	cfg := m.config()
	cfg.Length, cfg.StallLimit = cfg.Length/10, cfg.StallLimit/10
	if e := mustRun(t, cfg); e.Grows || !e.Short || e.Limited {
		t.Errorf("%+v", e)
	}
}

// The run has few transactions, and no cycle of the Go GC shows the heap in its first half.
func TestSlowlyFreedBacklogIsNoGrowth(t *testing.T) {
	const transactions = 1000
	m := &model{heap: func(begun int64) int64 {
		switch n := begun - warmUp; {
		case n < transactions || n > 2*warmUp:
			return 0
		case n < warmUp:
			return 8 << 20
		}
		return 2 << 20
	}}
	cfg := m.config()
	cfg.Length = transactions * step
	if e := mustRun(t, cfg); e.Grows || e.RestingHeap != 0 || e.PeakHeap != 8<<20 {
		t.Errorf("%+v", e)
	}
}

func TestSuspensionAtRestIsNoStall(t *testing.T) {
	const rested = 2*warmUp + 1000
	m := new(model)
	m.horizon = func(x core.Xid) core.Xid {
		if x < rested+3*batch {
			return min(x, warmUp)
		}
		return x
	}
	m.begin = func(n int64) {
		if n == rested+batch/2 {
			m.begun.Add(int64(2 * time.Second / step))
		}
	}
	cfg := m.config()
	cfg.Length = 1000 * step
	if e := mustRun(t, cfg); e.Stalls {
		t.Errorf("%+v", e)
	}
}

func TestTimeSeries(t *testing.T) {
	m := &model{horizon: func(x core.Xid) core.Xid { return x - 500 }}
	m.begin = func(n int64) {
		if n == warmUp+total/2 {
			m.begun.Add(int64(2 * time.Second / step)) // the process is suspended
		}
	}
	e := mustRun(t, m.config())
	near := func(got, want float64) bool { return math.Abs(got-want) < want/20 }
	tail, _ := e.Latency.At(0.999)
	if first := e.Intervals[0]; !near(first.Rate, 1/step.Seconds()) || first.LagTransactions != 500 || !near(first.P999, float64(step)) {
		t.Errorf("the first interval is %+v", first)
	}
	if e.Latency.Count != e.Transactions || !near(tail, float64(step)) || !near(e.Latency.Max, 2e9) || e.Stalls {
		t.Errorf("%+v", e)
	}
}

func TestEveryTransactionCounts(t *testing.T) {
	m := new(model)
	cfg := m.config()
	cfg.Goroutines, cfg.Length = 8, time.Second/2
	cfg.New = func() core.Manager { return struct{ core.Manager }{m} }
	e := mustRun(t, cfg)
	if n := m.begun.Load() - 2*warmUp; e.Transactions != n || e.Latency.Count != n || !e.Short || len(e.Lacks) != 2 {
		t.Errorf("%d transactions began: %+v", n, e)
	}
}

type abortsCommits struct{ *model }

func (m abortsCommits) Commit(x core.Xid) error { return m.Rollback(x) }

func TestViolations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blocked := make(chan struct{})
		defer time.Sleep(time.Second) // until the vacuum has ended
		defer close(blocked)
		once := func(f func()) Config {
			cfg := (&model{begin: func(n int64) {
				if n == warmUp+1 {
					f()
				}
			}}).config()
			cfg.Patience = time.Second
			return cfg
		}
		m := new(model)
		wrong := m.config()
		wrong.New = func() core.Manager { return abortsCommits{m} }
		for want, cfg := range map[string]Config{
			"panic: full (endure_test.go:": once(func() { panic("full") }), "has not returned": once(func() { <-blocked }), "does not include xid 1,": wrong,
		} {
			if e := mustRun(t, cfg); !strings.Contains(e.Violation, want) {
				t.Errorf("the violation is %q, want %q", e.Violation, want)
			}
		}
	})
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cfg := (&model{begin: func(int64) { cancel() }}).config()
	cfg.Length = 1000 * time.Hour
	if _, err := Run(ctx, cfg); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

func TestSlowManagerIsNotBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := (&model{begin: func(int64) { time.Sleep(time.Millisecond) }}).config()
		cfg.Length, cfg.Patience = 100*step, 2*time.Second // the warm-up takes longer
		if e := mustRun(t, cfg); e.Violation != "" {
			t.Error(e.Violation)
		}
	})
}

func TestNoiseGrowsWithTheGoroutines(t *testing.T) {
	for _, c := range []struct {
		goroutines int
		kept       int64
		grows      bool
	}{{64, 2 << 20, true}, {2048, 2 << 20, true}, {8192, 2 << 20, false}, {8192, 5 << 20, true}} {
		r := &run{Config: Config{Length: 5 * time.Second, Goroutines: c.goroutines, Cap: DefaultCap(c.goroutines), StallLimit: time.Second}}
		e := measured.Endurance{Transactions: 1 << 20, RestingHeap: c.kept}
		if r.judge(&e, c.kept, 0); e.Grows != c.grows || e.Short {
			t.Errorf("%d goroutines, %d MiB kept: grows %v, undecided %v", c.goroutines, c.kept>>20, e.Grows, e.Short)
		}
	}
}

// gaps hands out only every tenth xid.
type gaps struct {
	core.Manager
	core.Retainer
	inner core.Manager
}

func (g gaps) Begin() core.Xid {
	for range 9 {
		core.AllocateCommitted(g.inner)
	}
	return g.Manager.Begin()
}

func TestLagCountsNoGaps(t *testing.T) {
	m := &model{horizon: func(x core.Xid) core.Xid { return x - 5000 }}
	cfg := m.config()
	cfg.Length /= 10
	cfg.New = func() core.Manager { return gaps{m, m, m.Manager} }
	e := mustRun(t, cfg)
	if lag := e.Intervals[len(e.Intervals)-1].LagTransactions; lag < 495 || lag > 505 {
		t.Errorf("a lag of %d, want 500 transactions", lag)
	}
}
