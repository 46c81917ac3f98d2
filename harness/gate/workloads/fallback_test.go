package workloads

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/variants/rwmutex"
)

type withFallback struct {
	core.Manager
	cause error
}

func (m withFallback) Fallback() error { return m.cause }

func TestFallbackIsNotMeasured(t *testing.T) {
	cause := errors.New("no counter")
	if err := fallback(withFallback{rwmutex.New(), nil}); err != nil {
		t.Errorf("with the hardware clock: %v", err)
	}
	v := Variant{"tsc", func() core.Manager { return withFallback{rwmutex.New(), cause} }}
	testing.Benchmark(func(b *testing.B) { run(b, workload.All()[0], v); t.Error("the benchmark ran") })
}
