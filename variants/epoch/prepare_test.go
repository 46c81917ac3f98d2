package epoch

import (
	"testing"

	"xidlab/core"
)

// The log has room for an xid before it is allocated, and is compacted, even if every routine
// request is lost: overwritten, or claimed by a Begin that stalls.
func TestRoomPrecedesXid(t *testing.T) {
	for _, block := range []int{1, 2, 8, 32} {
		for _, stalled := range []bool{false, true} {
			for _, scans := range []bool{false, true} { // which make a cursor take single xids
				m := With(Options{Segment: 64, Block: block})
				for range 1000 {
					if stalled {
						m.request.CompareAndSwap(routineRequest, noRequest)
					}
					m.prepare()
					d := m.log.Current()
					x := m.Begin()
					if !d.Covers(x) || m.log.Current() != d {
						t.Fatalf("blocks of %d, stalled %v, scans %v: Begin changes the directory with xid %d", block, stalled, scans, x)
					}
					if err := m.Commit(x); err != nil {
						t.Fatal(err)
					}
					if scans {
						m.OldestRequired()
					}
				}
				if held, _, _ := kept(m); held > 4 {
					t.Errorf("blocks of %d, stalled %v, scans %v: %d arrays are held, want at most 4", block, stalled, scans, held)
				}
			}
		}
	}
}

// An allocation runs one transaction, and reports whether it got its xid on the intended path.
type allocation func(t *testing.T, m *Manager) bool

func plainBegin(t *testing.T, m *Manager) bool {
	commit(t, m, 1)
	return true
}

func allocateCommitted(_ *testing.T, m *Manager) bool { return m.AllocateCommitted() != core.None }

// sessionBegin uses a new session that may take so many xids from the shared cursors, and should take want of them.
func sessionBegin(shared, want int, ownBlock bool) allocation {
	return func(_ *testing.T, m *Manager) bool {
		s := m.Open().(*session)
		defer s.Close()
		s.shared = shared
		transact(s)
		return shared-s.shared == want && (s.cursor.Load() != core.None) == ownBlock
	}
}

// TestEveryAllocationCompacts: the log stays small if all xids come from one path, so no path relies on another one to
// compact. The second run lets replay skip each xid at which an allocation would request a compaction.
func TestEveryAllocationCompacts(t *testing.T) {
	const segment, block, most = 64, 8, 4
	for _, c := range []struct {
		name     string
		block    int
		scans    bool     // a scan follows each transaction
		step     core.Xid // the xids that the allocator hands out at a time
		allocate allocation
	}{
		{"Begin, blocks", block, false, block, plainBegin},
		{"Begin, single xids", block, true, 1, plainBegin},
		{"Begin, ordered", 1, false, 1, plainBegin},
		{"AllocateCommitted, blocks", block, false, block, allocateCommitted},
		{"AllocateCommitted, single xids", block, true, 1, allocateCommitted},
		{"AllocateCommitted, ordered", 1, false, 1, allocateCommitted},
		{"session, own blocks", block, false, block, sessionBegin(0, 0, true)},
		{"session, shared cursors", block, false, block, sessionBegin(1, 1, false)},
		{"session, single xids", block, true, 1, sessionBegin(1, 0, false)},
		{"session, ordered", 1, false, 1, sessionBegin(1, 1, false)},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, replay := range []bool{false, true} {
				m := With(Options{Segment: segment, Block: c.block, Cursors: 1})
				commit(t, m, 1) // a scan counts as close only once it has passed an xid
				for m.PeekNext() < 40*segment {
					if replay {
						observe(t, m, (m.PeekNext()/segment+2)*segment-1)
						if cursor, at := m.xids.Cursor(); cursor != nil {
							cursor.Replace(at, core.None) // a block that replay has sealed makes every path take single xids
						}
					}
					if c.scans {
						m.OldestRequired()
					}
					before := m.PeekNext()
					onPath := c.allocate(t, m)
					// Only a block that is in use has an xid to give without moving the allocator.
					if moved := m.PeekNext() - before; !onPath || moved != c.step && (moved != 0 || c.step == 1) {
						t.Fatalf("replay %v: another path has allocated %d xids at %d", replay, moved, before)
					}
					if _, entries := segments(m); entries > most {
						t.Fatalf("replay %v: %d segments are kept at xid %d, want at most %d",
							replay, entries, before, most)
					}
				}
			}
		})
	}
}

// TestReplayCompacts: the gaps stay few although no Begin compacts the log.
func TestReplayCompacts(t *testing.T) {
	m := With(Options{Segment: 64, Block: 8})
	limit, peak := m.log.Thresholds.Gaps, uint64(0)
	for range 20 * limit {
		observe(t, m, m.PeekNext()+100)
		m.Snapshot(core.None) // the next gap gets another CSN, so it cannot join this one
		peak = max(peak, m.log.Usage().Gaps)
	}
	if peak < limit || peak > limit+1 {
		t.Errorf("up to %d gaps were kept, want %d or one more", peak, limit)
	}
	wantSegments(t, m, 1, "after replay")
}
