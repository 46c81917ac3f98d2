//go:build sim

package explore

import (
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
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

// retrying has a Commit that starts again whenever another one gets ahead.
type retrying struct {
	core.Manager
	commits atomic.Uint64
}

func (m *retrying) Commit(core.Xid) error {
	for {
		if n := m.commits.Load(); m.commits.CompareAndSwap(n, n+1) {
			return nil
		}
	}
}

func TestRetryBesideWritersIsNotWaitFree(t *testing.T) {
	var all []OpProgress
	for _, p := range Ladders() {
		if p.Measures != "Commit" {
			continue
		}
		list, err := Progress(t.Context(), func() core.Manager { return &retrying{Manager: rwmutex.New()} }, p, ProgressExecutions)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, list...)
	}
	if v := verdictOn("Commit", all); v.String() != "lock-free: 2, 4, 6, 8" {
		t.Errorf("Commit is %v", &v)
	}
}
