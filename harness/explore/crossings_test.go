//go:build sim

package explore

import (
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/variants/commitcache"
	"xidlab/variants/rwmutex"
)

func TestCrossingsNeedNoCapabilities(t *testing.T) {
	bare := func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }
	list, err := Progress(t.Context(), bare, Crossings()[0], ProgressExecutions)
	if err != nil || len(list) != 1 || list[0].Blocked == "" {
		t.Errorf("Begin beside Begin under a lock: %+v, %v", list, err)
	}
}

func TestSlowReadsBlock(t *testing.T) {
	open := func() core.Manager { return commitcache.With(commitcache.Options{Entries: 4}) }
	for _, p := range slowReads {
		list, err := Progress(t.Context(), open, p, ProgressExecutions)
		blocks := func(o OpProgress) bool { return strings.HasPrefix(p.Name, o.Op) && o.Blocked != "" }
		if err != nil || !slices.ContainsFunc(list, blocks) {
			t.Errorf("%s: %+v, %v", p.Name, list, err)
		}
	}
}
