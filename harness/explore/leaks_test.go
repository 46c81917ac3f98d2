package explore

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/sim/sync"
)

// An exclusive manager holds its lock from Begin to Rollback. Commit leaks it.
type exclusive struct {
	core.Manager
	mu sync.Mutex
}

func newExclusive() core.Manager { return &exclusive{Manager: spec.New()} }

func (m *exclusive) Begin() core.Xid {
	m.mu.Lock()
	return m.Manager.Begin()
}

func (m *exclusive) Rollback(x core.Xid) error {
	defer m.mu.Unlock()
	return m.Manager.Rollback(x)
}

func TestHeldLocks(t *testing.T) {
	r, err := Run(t.Context(), newExclusive, Program{Text: "x=Begin Rollback(x) Begin"}, Config{})
	if err != nil || r.Violation != nil {
		t.Errorf("the reused lock of an open transaction: %+v, %v", r, err)
	}
	r, err = Run(t.Context(), newExclusive, Program{Text: "x=Begin Commit(x)"}, Config{})
	if err != nil || r.Violation == nil || r.Violation.Kind != "deadlock" {
		t.Errorf("a leak that blocks: %+v, %v", r, err)
	}
	harmless := func() core.Manager { return hooked{spec.New(), func() { new(sync.Mutex).Lock() }} }
	if r, err = Run(t.Context(), harmless, Program{Text: "Begin"}, Config{}); !errors.Is(err, ErrNoVerdict) {
		t.Errorf("a leak that blocks nothing: %+v, %v", r, err)
	}
}

func TestNoProgressAfterFailure(t *testing.T) {
	list, err := Progress(t.Context(), newExclusive, Program{Text: "Begin Begin; PeekNext"}, ProgressExecutions)
	if err == nil {
		t.Errorf("a set-up that deadlocks: %+v", list)
	}
	list, err = Progress(t.Context(), newExclusive, Program{Text: "Begin; Begin PeekNext"}, ProgressExecutions)
	if err != nil || len(list) > 0 {
		t.Errorf("an operation that never ran: %+v, %v", list, err)
	}
}
