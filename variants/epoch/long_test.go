package epoch

import (
	"runtime"
	"slices"
	"testing"

	"xidlab/core"
)

// beginLong leaves n transactions open, each in a segment of its own, and then fills four more segments.
func beginLong(t *testing.T, m *Manager, n int) (open []core.Xid) {
	segment := 2 * int(m.halfSegment)
	for range n {
		open = append(open, m.Begin())
		commit(t, m, segment+segment/4)
	}
	commit(t, m, 4*segment)
	return open
}

// wantLong checks how many transactions the log lists as long, and that it holds at most so many arrays.
func wantLong(t *testing.T, m *Manager, long, arrays int) {
	t.Helper()
	if u := m.log.Usage(); int(u.Long) != long || int(u.Arrays) > arrays {
		t.Errorf("the log holds %+v, want %d long transactions and at most %d arrays", u, long, arrays)
	}
}

func TestLongTransactionsKeepNoArray(t *testing.T) {
	for _, o := range []Options{{Segment: 256, Block: 8}, {Segment: 256, Block: 1}, {Segment: 256, Block: 8, Reclaim: Recycle}} {
		m := With(o)
		open := beginLong(t, m, 20)
		wantLong(t, m, len(open), 4)
		g := m.Retain(core.None)
		if err := m.CommitGroup(open[1:]...); err != nil || m.CommitCSN(nil, open[0]) != 0 {
			t.Fatalf("%+v: the group has failed with %v, or an open transaction has a CSN", o, err)
		}
		rollback(t, m, open[0])
		commit(t, m, 4*o.Segment)
		if _, _, _, _, csn := g.Parts(); m.CommitCSN(nil, open[1]) <= csn || slices.ContainsFunc(open, g.Includes) {
			t.Errorf("%+v: a guard sees a later commit, or that has lost its CSN", o)
		}
		g.Release()
		commit(t, m, 4*o.Segment)
		wantLong(t, m, 1, 4)
		if n := m.PruneAborted(m.PeekNext()); n != 1 {
			t.Errorf("%+v: %d aborts were pruned, want 1", o, n)
		}
		m.PruneAborted(open[0] + 1)
		wantLong(t, m, 0, 4)
	}
}

// TestCrowdedSegmentMovesLater checks that many open transactions keep their array, but only while they are many.
func TestCrowdedSegmentMovesLater(t *testing.T) {
	const segment = 256
	m := With(Options{Segment: segment, Block: 1})
	few := m.log.Thresholds.Long
	for range few {
		m.Begin()
	}
	last := m.Begin()
	commit(t, m, 4*segment)
	wantLong(t, m, 0, 5)
	rollback(t, m, last)
	commit(t, m, 20*segment)
	wantLong(t, m, few, 4)
}

func TestLongListIsBounded(t *testing.T) {
	m := With(Options{Segment: 64, Block: 1})
	m.log.Thresholds.MostLong = 5
	beginLong(t, m, 8)
	wantLong(t, m, 5, 3+4)
}

// TestLongOwnerKeepsItsSlot checks that the later snapshots of a transaction take no slot, before or after its move.
func TestLongOwnerKeepsItsSlot(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // with many CPUs, the initial table would hide any growth
	for _, first := range []string{"before", "after"} {
		m := With(Options{Segment: 64, Block: 1})
		var open []core.Xid
		for range 20 {
			x := m.Begin()
			if open = append(open, x); first == "before" {
				m.Snapshot(x)
			}
			commit(t, m, 64)
		}
		commit(t, m, 40*64) // the snapshots keep younger segments from being compacted
		wantLong(t, m, len(open), 4)
		for range 10 {
			for _, x := range open {
				m.Snapshot(x)
			}
		}
		if n := m.guards.Owners().Len(); n > 64 {
			t.Errorf("first snapshot %s the move: %d slots for %d transactions", first, n, len(open))
		}
	}
}

// TestListingsAreTheCallers checks that a caller may change its result, although the log keeps the latest one.
func TestListingsAreTheCallers(t *testing.T) {
	m := With(Options{Block: 1})
	want := core.XidSet{m.Begin(), m.Begin()}
	for range 3 {
		inProgress, _ := m.Snapshot(core.None).InProgress()
		_, excluded := m.CheckpointExcluded()
		if !slices.Equal(inProgress, want) || !slices.Equal(excluded, want) {
			t.Fatalf("%v are in progress and %v are excluded, want %v", inProgress, excluded, want)
		}
		clear(inProgress)
		clear(excluded)
	}
}

// TestLargeListChangesInBatches checks that a compaction need not copy thousands of long transactions for each one more.
func TestLargeListChangesInBatches(t *testing.T) {
	const segment, perSegment, rounds = 64, 8, 90
	m := With(Options{Segment: segment, Block: 1})
	m.log.Thresholds.Long = perSegment
	changes := 0
	for i := range 5000/perSegment + rounds {
		before := m.log.Usage().Long
		for range perSegment {
			m.Begin()
		}
		if commit(t, m, segment-perSegment); i >= 5000/perSegment && m.log.Usage().Long != before {
			changes++
		}
	}
	if u := m.log.Usage(); changes == 0 || changes > rounds/2 || u.Arrays > 7 {
		t.Errorf("the list has changed in %d of %d segments, and the log holds %+v", changes, rounds, u)
	}
}
