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
