package sample

import (
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/variants"
)

// A holding load asks for long samples. Its first step allocates so many bytes, and keeps them. The Go GC is off.
type holding struct {
	hold  time.Duration
	bytes int
	kept  []byte
}

func (*holding) Name() string          { return "holding" }
func (h *holding) Hold() time.Duration { return h.hold }

func (h *holding) Start(core.Manager, int, uint64) (workload.Run, error) {
	return &holding{bytes: h.bytes}, nil
}

func (h *holding) Worker(int) workload.Worker       { return h }
func (*holding) Finish() ([]workload.Metric, error) { return nil, nil }

func (h *holding) Step(*workload.Sampler) int {
	if h.kept == nil {
		h.kept = make([]byte, h.bytes)
	}
	runtime.Gosched()
	return 1
}

func TestHeldSamples(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		hold   time.Duration
		cap    int64
		capped bool
	}{{time.Second, 64 * mib, false}, {1_000_000 * time.Hour, 8 * mib, true}} {
		cfg := small(t, []variants.Variant{good()})
		cfg.Loads, cfg.MemoryCap = []workload.Load{&holding{hold: c.hold, bytes: 16 * mib}}, c.cap
		cfg.Threads, cfg.Slices, cfg.Untimed = []int{1}, 2, true
		if least := LeastBudget(cfg); least < 2*c.hold {
			t.Errorf("two samples of %v are expected to take %v", c.hold, least)
		}
		r := mustMeasure(t, cfg)
		row := rowOf(r, "holding", "rwmutex", 1)
		for _, s := range row.Slices {
			if s.Capped != c.capped || (s.Seconds < c.hold.Seconds()) != c.capped {
				t.Errorf("%+v: a sample of %v s, capped: %v", c, s.Seconds, s.Capped)
			}
		}
		if growth, _ := row.Metric(growthMetric); len(row.Slices) != 2 || math.Abs(growth-16) > 2 {
			t.Errorf("%+v: %d samples, in which the heap grows by %v MiB", c, len(row.Slices), growth)
		}
		said := strings.Contains(strings.Join(r.Caveats, " "), "rwmutex reached the memory cap of 8 MiB")
		if said != c.capped {
			t.Errorf("%+v: the caveats are %q", c, r.Caveats)
		}
	}
}

func TestHeapCap(t *testing.T) {
	c := heapCap{growth: 100, ceiling: 1000}
	for _, at := range []struct {
		began, live int64
		remedy      string
	}{{500, 600, ""}, {500, 601, "-memory-cap"}, {950, 1000, ""}, {950, 1001, "more memory"}} {
		reached := c.reached(at.began, at.live)
		if caveat := c.caveat("a", at.began); reached != (at.remedy != "") || !strings.Contains(caveat, at.remedy) {
			t.Errorf("%+v: reached %v, %s", at, reached, caveat)
		}
	}
}
