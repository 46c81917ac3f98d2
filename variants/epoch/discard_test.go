package epoch

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/check/script"
)

// No transaction finishes after the snapshot, but compaction drops the CSNs of xids that were sealed after it.
// core.Collapser allows the snapshot to become too old, so the history checker must accept that.
func TestSealMakesSnapshotTooOld(t *testing.T) {
	const segment, block = 8, 4
	m := With(Options{Segment: segment, Block: block, Cursors: 1})
	r := script.Record(m, 1, 0, 0)
	w := r.Workers[0]
	for range block { // the last of these opens the second block
		w.AllocateCommitted()
	}
	s := w.Snapshot(core.None)
	w.OldestRequired() // seals the rest of that block
	for range 2 * segment {
		w.Begin() // compacts the log
	}
	if _, err := w.RetainSnapshot(s); !errors.Is(err, core.ErrTooOld) {
		t.Fatalf("RetainSnapshot returned %v, want %v", err, core.ErrTooOld)
	}
	w.PeekNext()
	if _, _, err := script.Judge(r); err != nil {
		t.Error(err)
	}
}
