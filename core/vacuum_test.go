package core_test

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// TestVacuum tries every pair of a creator and a deleter. It then prunes, and checks that no reader sees a change.
func TestVacuum(t *testing.T) {
	m := spec.New()
	old, oldAbort, atHorizon := m.Begin(), m.Begin(), m.Begin()
	recent, recentAbort, active := m.Begin(), m.Begin(), m.Begin()
	if err := errors.Join(m.Commit(old), m.Rollback(oldAbort)); err != nil {
		t.Fatal(err)
	}
	reader := m.Retain(core.None)
	if err := errors.Join(m.Commit(atHorizon), m.Commit(recent), m.Rollback(recentAbort)); err != nil {
		t.Fatal(err)
	}
	horizon, _ := m.OldestRequired()
	if horizon != atHorizon {
		t.Fatalf("the horizon is %d, want %d", horizon, atHorizon)
	}

	kinds := []struct {
		name      string
		xid       core.Xid
		aborted   bool
		asDeleter core.Action // applies unless the creator has aborted
	}{
		{"none", core.None, false, core.Keep},
		{"committed below the horizon", old, false, core.Remove},
		{"committed at the horizon", atHorizon, false, core.Keep},
		{"committed above the horizon", recent, false, core.Keep},
		{"aborted below the horizon", oldAbort, true, core.ClearDeleter},
		{"aborted above the horizon", recentAbort, true, core.ClearDeleter},
		{"active", active, false, core.Keep},
	}
	visible := map[core.Version]bool{} // whether a new reader sees each version that stays
	for _, creator := range kinds {
		for _, deleter := range kinds {
			v := core.Version{Xmin: creator.xid, Xmax: deleter.xid}
			want := deleter.asDeleter
			if creator.aborted {
				want = core.Remove
			}
			got := core.Vacuum(m, v, horizon)
			if got != want {
				t.Errorf("creator %s, deleter %s: got action %d, want %d", creator.name, deleter.name, got, want)
			}
			seen := core.Visible(m.Snapshot(core.None), v.Xmin, v.Xmax)
			switch got {
			case core.Keep:
				visible[v] = seen
			case core.ClearDeleter:
				visible[core.Version{Xmin: v.Xmin}] = seen
			case core.Remove:
				if seen || core.Visible(reader.Snapshot, v.Xmin, v.Xmax) {
					t.Errorf("creator %s, deleter %s: a reader sees the removed version", creator.name, deleter.name)
				}
			}
		}
	}

	reader.Release()
	if n := m.PruneAborted(horizon); n != 1 {
		t.Fatalf("the prune forgot %d xids, want 1", n)
	}
	for v, want := range visible {
		if got := core.Visible(m.Snapshot(core.None), v.Xmin, v.Xmax); got != want {
			t.Errorf("the prune changed the visibility of %+v to %t", v, got)
		}
	}
}
