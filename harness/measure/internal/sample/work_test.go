package sample

import (
	"testing"
	"time"

	"xidlab/harness/internal/workload"
	"xidlab/internal/measured"
	"xidlab/variants"
)

type laborious struct{ workload.Load }

func (laborious) Work() time.Duration { return time.Millisecond }

func TestSamplesOutlastTheWorkOfAllWorkers(t *testing.T) {
	cfg := small(t, []variants.Variant{good()}, "txn")
	cfg.Loads, cfg.Into = []workload.Load{laborious{cfg.Loads[0]}}, intoStore
	cfg.Threads, cfg.CPUs = []int{2, 1000}, []int{0, 1}
	s := newSchedule(&cfg, plan(&cfg), time.Time{})
	few, many := s.window(s.tasks[0], kind{}), s.window(s.tasks[1], kind{})
	if few > maxWindow || many != 2*time.Second {
		t.Errorf("the windows are %v for 2 workers and %v for 1000", few, many)
	}
}

// With shorter samples, the rates of 4,096 workers added up to about twice the true throughput.
func TestSamplesOutlastTheStepsOfAllWorkers(t *testing.T) {
	cfg := small(t, []variants.Variant{good()})
	cfg.Loads, cfg.Into = []workload.Load{idleStore{}}, intoStore
	cfg.Threads, cfg.CPUs = []int{256, 4096}, []int{0, 1}
	s := newSchedule(&cfg, plan(&cfg), time.Time{})
	s.base = minWindow
	usual, many := s.window(s.tasks[0], kind{}), s.window(s.tasks[1], kind{})
	if usual != 8*minWindow || many != 960*time.Millisecond {
		t.Errorf("the windows are %v for 256 workers and %v for 4096", usual, many)
	}
}

func intoStore(s *measured.Stages) *[]measured.Row { return &s.Store }
