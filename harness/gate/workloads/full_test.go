package workloads

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/workload"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func TestTraceRunsInFullOrNotAtAll(t *testing.T) {
	load := inFull{workload.All()[0]}
	for _, v := range variants.All {
		_, capable := v.New().(interface {
			core.Retainer
			core.Pruner
			core.GroupCommitter
			core.Serializer
		})
		if _, err := load.Start(v.New(), 1, 1); err != nil && (capable || !errors.Is(err, workload.ErrUnsupported)) {
			t.Errorf("%s: %v", v.Name, err)
		}
	}
	m := rwmutex.New()
	withoutPruner := struct {
		core.Manager
		core.Retainer
		core.GroupCommitter
		core.Serializer
	}{m, m, m, m}
	if _, err := load.Start(withoutPruner, 1, 1); !errors.Is(err, workload.ErrUnsupported) {
		t.Errorf("without a Pruner: %v", err)
	}
}
