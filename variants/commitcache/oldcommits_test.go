package commitcache

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// TestSweepsAreAmortised: while the floor rises through a burst's pages, sweeps read at most one
// page for each CSN, and the map shrinks with them.
func TestSweepsAreAmortised(t *testing.T) {
	const n = 4 * ledger.SmallBuffer * pageXids
	var o oldCommits
	for csn := uint64(1); csn <= n; csn++ {
		o.add(core.Xid(csn), csn)
	}
	read, s := 0, o.state.Read()
	for floor := uint64(1); floor < n; floor++ {
		pages := len(s.pages)
		if o.setFloor(floor, new(loss)); s.swept == floor {
			read += pages
		}
		if o.finishedBy(core.Xid(floor+1), floor) != no {
			t.Fatalf("the commit after the floor %d is lost", floor)
		}
	}
	if read > n || len(s.pages) > 2 || ledger.Oversized(len(s.pages), s.peak) {
		t.Errorf("sweeps read %d pages for %d CSNs, and leave %d in a map for %d", read, n, len(s.pages), s.peak)
	}
}

// TestFloorFallsWithoutSweep: RetainSnapshot lowers the floor, so that evictions keep what its guard needs.
func TestFloorFallsWithoutSweep(t *testing.T) {
	var o oldCommits
	o.setFloor(5, new(loss))
	if o.setFloor(3, new(loss)); o.state.Read().floor != 3 {
		t.Errorf("the floor is %d, want 3", o.state.Read().floor)
	}
}
