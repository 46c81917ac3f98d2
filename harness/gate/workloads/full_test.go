package workloads

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/workload"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func TestTraceRunsInFullOrNotAtAll(t *testing.T) {
	load := inFull{workload.All()[0]}
	for _, v := range variants.All {
		if _, err := load.Start(v.New(), 1, 1); err != nil {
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
