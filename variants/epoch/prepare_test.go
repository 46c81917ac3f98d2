package epoch

import "testing"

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
					d := m.dir.Load()
					x := m.Begin()
					if !d.covers(x) || m.dir.Load() != d {
						t.Fatalf("blocks of %d, stalled %v, scans %v: Begin changes the directory with xid %d", block, stalled, scans, x)
					}
					if err := m.Commit(x); err != nil {
						t.Fatal(err)
					}
					if scans {
						m.OldestRequired()
					}
				}
				if held, _, _ := m.dir.Load().kept(); held > 4 {
					t.Errorf("blocks of %d, stalled %v, scans %v: %d arrays are held, want at most 4", block, stalled, scans, held)
				}
			}
		}
	}
}

func TestYieldToAllocators(t *testing.T) {
	for _, c := range []struct {
		name                   string
		stalled                int64
		joining                int // one at each of the first yields
		addedAfter, wantYields int
	}{
		{"few have stalled", maxAllocators - 1, 0, 1, 0},
		{"one of them adds the segment", maxAllocators, 0, 3, 3},
		{"none of them ever runs", maxAllocators, 0, 0, maxYields},
		{"others join them", maxAllocators, 5, 0, 5 + maxYields},
	} {
		m := small()
		m.allocating.Add(c.stalled)
		x, yields := m.dir.Load().end(), 0
		m.yieldToAllocators(x, func() {
			if yields++; yields <= c.joining {
				m.allocating.Add(1)
			}
			if yields == c.addedAfter {
				m.extend(x)
			}
		})
		if yields != c.wantYields {
			t.Errorf("%s: %d yields, want %d", c.name, yields, c.wantYields)
		}
		commit(t, m, 100)
		if n := m.allocating.Load(); n != c.stalled+int64(c.joining) {
			t.Errorf("%s: %d threads count as allocating, want only the stalled ones", c.name, n)
		}
	}
}
