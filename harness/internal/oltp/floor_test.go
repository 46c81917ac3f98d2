package oltp

import (
	"runtime"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/oltp/floor"
	"xidlab/harness/mvcc"
	"xidlab/internal/invariants"
	"xidlab/variants/epoch"
)

// The floor gives the store's own work only if the store does its usual work on it. The workers take turns here, so no
// update is lost. Above four CPUs, the floor has another clock.
func TestStoreHasItsUsualWorkOnTheFloor(t *testing.T) {
	procs := runtime.GOMAXPROCS(8)
	managers := []core.Manager{floor.New(), floor.New(), floor.New()}
	runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(procs)
	for i, l := range All(MinRows + 1) {
		want, err := drive(l, epoch.New(), 16)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []core.Manager{floor.New(), managers[i]} {
			got, err := drive(l, m, 16)
			if err != nil || got[0].Value < want[0].Value/2 || got[0].Value > 2*want[0].Value+1 || got[1].Value == 0 {
				t.Errorf("%s: %v, %v; want about the conflicts and the vacuumed versions of %v", l.Name(), got, err, want)
			}
		}
	}
}

// Each worker takes a block of xids while the others are inside a transaction, so the horizon passes the first ones.
func TestTheFloorSurvivesStalledWorkers(t *testing.T) {
	if invariants.Enabled {
		t.Skip("with -race or invariants, the vacuum rightly refuses the floor's horizon")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, l := range All(MinRows + 1) {
		r, err := l.Start(floor.New(), 2048, 1)
		if err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for i := range 2048 {
			wg.Go(func() { r.Worker(i).Step(nil) })
		}
		wg.Wait()
		r.(*run).vacuuming.Lock()
		r.(*run).store.Vacuum()
		r.(*run).vacuuming.Unlock()
		commits := r.Worker(0).Step(nil)
		if _, err := r.Finish(); err != nil || commits < stepTransactions/2 {
			t.Errorf("%s: %v, and then %d commits", l.Name(), err, commits)
		}
	}
}

func TestTheFloorIsExcusedNoOtherError(t *testing.T) {
	r, _ := All(MinRows)[0].Start(floor.New(), 1, 1)
	w := r.(*run).workers[0]
	if _, err := w.conn.Begin(mvcc.Snapshot); err != nil { // so each Begin of the worker fails
		t.Fatal(err)
	}
	if w.Step(nil); w.err == nil || w.conflicts > 0 {
		t.Errorf("%d conflicts, and the error %v", w.conflicts, w.err)
	}
}

// The floor is cheap only if sessions seldom share a counter. They must also waste few xids, which move the horizon.
func TestTheFloorHandsOutXidsInBlocks(t *testing.T) {
	m, rounds, jumps := floor.New(), 100, 0
	var sessions [256]core.Session
	var last [256]core.Xid
	for k := range sessions {
		sessions[k] = core.Open(m)
	}
	for i := range rounds * len(sessions) {
		k, before := i%len(sessions), last[i%len(sessions)]
		if last[k], _ = sessions[k].Begin(); last[k] != before+1 {
			jumps++
		}
	}
	if jumps > 2*len(sessions) {
		t.Errorf("%d blocks for %d transactions in each of %d sessions", jumps, rounds, len(sessions))
	}
}
