package oltp

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/oltp/internal/free"
)

// The unsafe manager is a bound only if the store does its usual work on it. One worker cannot lose an update.
func TestStoreWorksOnTheFreeManager(t *testing.T) {
	for _, l := range All(MinRows + 1) {
		metrics, err := drive(l, free.New(), 1)
		if err != nil || metrics[0].Value != 0 || metrics[1].Value == 0 {
			t.Errorf("%s with one worker: %v, %v; want no conflicts, and vacuumed versions", l.Name(), metrics, err)
		}
		_, err = drive(l, free.New(), 16)
		if _, lost := errors.AsType[*SumError](err); err != nil && !lost {
			t.Errorf("%s: %v; want no error but lost updates", l.Name(), err)
		}
	}
}

// A bound that allocates or takes a slower path of the store would flatter the real managers.
func TestFreeManagerTakesTheFastPaths(t *testing.T) {
	m := free.New()
	design := m.(core.SessionsOnly).Design
	a, b := design.Open(func(_, _ core.Xid) {}), design.Open(func(_, _ core.Xid) {})
	if _, unlatched := a.(interface{ ToleratesStaleMarks() }); !unlatched || core.GuardListerOf(m) == nil {
		t.Error("the store would take latches, or vacuum by the horizon alone")
	}
	allocations := testing.AllocsPerRun(100, func() {
		x, errX := a.Begin()
		y, errY := b.Begin()
		snap, err := a.Retain()
		if x == y || !snap.Includes(x) || snap.Includes(y) {
			t.Errorf("the snapshot of %d must include it, and not the active xid %d", x, y)
		}
		if err := errors.Join(errX, errY, err, a.Commit(), a.Release(), b.Rollback()); err != nil {
			t.Error(err)
		}
	})
	if allocations > 0 {
		t.Errorf("two transactions allocate %v times", allocations)
	}
}
