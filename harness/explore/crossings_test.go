//go:build sim

package explore

import (
	"testing"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

func TestCrossingsNeedNoCapabilities(t *testing.T) {
	bare := func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }
	list, err := Progress(t.Context(), bare, Crossings()[0], ProgressExecutions)
	if err != nil || len(list) != 1 || list[0].Blocked == "" {
		t.Errorf("Begin beside Begin under a lock: %+v, %v", list, err)
	}
}
