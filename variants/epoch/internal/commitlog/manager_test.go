package commitlog_test

import (
	"errors"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch"
	"xidlab/variants/epoch/internal/commitlog"
)

// These tests drive a whole manager, and then inspect the structure of its log.

func small() *epoch.Manager { return epoch.With(epoch.Options{Segment: 8, Block: 1, Fan: 2}) }

func current(m *epoch.Manager) *commitlog.Directory {
	view, _, _, _, _ := m.Snapshot(core.None).Parts()
	return view.(*commitlog.Directory)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func commit(t *testing.T, m *epoch.Manager, n int) {
	t.Helper()
	for range n {
		must(t, m.Commit(m.Begin()))
	}
}

// TestGapsLeaveNothing: once nothing is active, no gap and no trie node remains of long jumps.
func TestGapsLeaveNothing(t *testing.T) {
	m := small()
	open := m.Begin()
	for _, to := range []core.Xid{100, 101, 1 << 20, 1<<20 + 5, 1 << 50} {
		must(t, m.ObserveCommitted(to))
		commit(t, m, 20)
	}
	must(t, m.Rollback(open))
	m.PruneAborted(m.PeekNext())
	commit(t, m, 40)
	if d := current(m); !d.Gapless() || d.HasOlder() {
		t.Errorf("%d gaps left, or older segments", d.Gaps())
	}
}

// TestMergedKnowsBoth: two segments share a header, and all of the first finished after a
// snapshot that has outlived its words. What had committed in the second before is not
// taken for what came after, as it would be with the numbers of the first alone.
func TestMergedKnowsBoth(t *testing.T) {
	m := epoch.With(epoch.Options{Segment: 4, Block: 1, Fan: 2, Reclaim: epoch.Recycle})
	commit(t, m, 7)
	first := []core.Xid{m.Begin(), m.Begin(), m.Begin(), m.Begin()}
	if first[0] != 8 {
		t.Fatalf("%v are not a segment", first)
	}
	x := m.AllocateCommitted()
	s := m.Snapshot(core.None)
	for _, x := range append(first[1:], m.Begin(), m.Begin()) {
		if err := m.Commit(x); err != nil {
			t.Fatal(err)
		}
	}
	must(t, m.Rollback(first[0]))
	must(t, m.Rollback(m.Begin()))
	commit(t, m, 8)
	if !current(m).Merged(x) {
		t.Fatal("the segments do not share a header")
	}
	if yes, err := s.Lookup(x); !yes && !errors.Is(err, core.ErrTooOld) {
		t.Errorf("what had committed before the snapshot is not included: %v", err)
	}
}

// TestSkipPassesFrames: after a long guard, a walk reads only the segments with words.
func TestSkipPassesFrames(t *testing.T) {
	m := small()
	m.Retain(core.None)
	commit(t, m, 4000)
	middle := m.Retain(core.None)
	commit(t, m, 4000)
	_, _, _, _, at := middle.Parts()
	_, _, _, _, now := m.Snapshot(core.None).Parts()
	for n, stop := range map[uint64]core.Xid{at: middle.Bound(), now: m.PeekNext()} {
		from, _, passed := current(m).Skip(1, m.PeekNext(), n)
		if from > stop || from+16 < stop || passed == 0 || passed > n {
			t.Errorf("at CSN %d: skipped to xid %d and CSN %d, want a little below xid %d", n, from, passed, stop)
		}
	}
}

// TestGapsBehindAGuard: a segment that is mostly gap shrinks to a few words, and answers
// as before.
func TestGapsBehindAGuard(t *testing.T) {
	for _, block := range []int{1, 2} {
		m := epoch.With(epoch.Options{Segment: 1024, Block: block, Cursors: 1, Fan: 2, Reclaim: epoch.Recycle})
		var guards []core.Guard
		var xids []core.Xid
		for range 40 {
			guards = append(guards, m.Retain(core.None))
			xids = append(xids, m.PeekNext()+2500)
			must(t, m.ObserveCommitted(m.PeekNext()+2500))
			xids = append(xids, m.AllocateCommitted())
		}
		if words := current(m).WordsKept(); words > 2*1024+40*2 {
			t.Errorf("blocks of %d: 40 gaps keep %d words", block, words)
		}
		for i, g := range guards {
			hidden := func(x core.Xid) bool { return !g.Includes(x) }
			if slices.ContainsFunc(xids[:2*i], hidden) || slices.ContainsFunc(xids[2*i:], g.Includes) {
				t.Errorf("blocks of %d: guard %d does not include exactly what came before it", block, i)
			}
		}
	}
}

// TestSnapshotKeepsNoFrames: a snapshot answers without the frames that were dropped after it.
func TestSnapshotKeepsNoFrames(t *testing.T) {
	m := small()
	g, x := m.Retain(core.None), m.Begin()
	must(t, m.Rollback(x))
	commit(t, m, 100)
	s, d := m.Snapshot(core.None), current(m)
	if !d.HasFrame(x) {
		t.Fatal("a guard keeps no frame")
	}
	g.Release()
	commit(t, m, 16)
	if d.HasFrame(x) {
		t.Error("an old directory keeps a frame that no guard needs")
	}
	if s.Includes(x) || !s.Includes(x+1) {
		t.Error("the snapshot's answers have changed")
	}
}

// TestSweptFrameStays checks that a snapshot from before a sweep can tell a pruned abort from a later one in the same
// segment, even after the log has dropped that segment's frame. TestModel reaches this case only at its long size.
func TestSweptFrameStays(t *testing.T) {
	m := small()
	delaysPrune, pruned, later := m.Retain(core.None), m.Begin(), m.Begin()
	must(t, m.Rollback(pruned))
	m.PruneAborted(m.PeekNext())
	delaysSweep := m.Retain(core.None)
	delaysPrune.Release()
	keepsFrame := m.Retain(core.None)
	must(t, m.Rollback(later))
	commit(t, m, 40)
	s := m.Snapshot(core.None)
	for _, g := range []core.Guard{delaysSweep, keepsFrame} {
		g.Release()
		commit(t, m, 40)
	}
	if current(m).HasFrame(later) {
		t.Fatal("the log keeps a frame that no guard needs")
	}
	if !s.Includes(pruned) || s.Includes(later) {
		t.Error("the snapshot's answers have changed")
	}
}
