package waiters

import (
	"context"
	"errors"
	"testing"

	"xidlab/core"
)

func (t *Table) channels() (n int) {
	for i := range t.roots.Load() {
		size, _ := t.roots.Load()[i].tree.Load().shape()
		n += size
	}
	return n
}

// A scripted manager has only active transactions, and calls a function for Watch.
type scripted func() bool

func (scripted) Status(core.Xid) core.Status { return core.Active }
func (watch scripted) Watch(core.Xid) bool   { return watch() }

func TestCancelledWaitersShareOneChannel(t *testing.T) {
	var table Table
	for range 100 {
		ctx, cancel := context.WithCancel(t.Context())
		if err := table.Wait(ctx, scripted(func() bool { cancel(); return true }), 7); !errors.Is(err, context.Canceled) {
			t.Fatalf("Wait returned %v", err)
		}
	}
	if n := table.channels(); n != 1 {
		t.Errorf("the waiters of one transaction have left %d channels", n)
	}
	table.Wake(7)
	if n := table.channels(); n != 0 {
		t.Errorf("the finished transaction has left %d channels", n)
	}
}

func TestLateWaiterRemovesItsChannel(t *testing.T) {
	var table Table
	if err := table.Wait(t.Context(), scripted(func() bool { return false }), 7); err != nil {
		t.Fatal(err)
	}
	if n := table.channels(); n != 0 {
		t.Errorf("a waiter that came after the finish has left %d channels", n)
	}
}
