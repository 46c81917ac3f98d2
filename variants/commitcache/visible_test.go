package commitcache

import (
	"errors"
	"testing"

	"xidlab/core"
)

// TestUnregisteredSnapshotAfterEviction: a reader that stalls while the cache wraps still
// knows the initial load and the idle transactions, on which the read workloads rely. It
// knows a commit that overlapped it only if an older guard is held.
func TestUnregisteredSnapshotAfterEviction(t *testing.T) {
	for _, guarded := range []bool{false, true} {
		m := With(Options{Entries: 256})
		idle, loaded := m.Begin(), m.AllocateCommitted()
		tooOld := core.ErrTooOld
		if guarded {
			m.Retain(core.None)
			tooOld = nil
		}
		m.AllocateCommitted()
		overlapping := m.Begin()
		s := m.Snapshot(core.None)
		if err := m.Commit(overlapping); err != nil {
			t.Fatal(err)
		}
		for range 2 * len(m.cache) {
			m.AllocateCommitted()
		}
		for x, want := range map[core.Xid]error{idle: nil, loaded: nil, overlapping: tooOld} {
			if got, err := s.Lookup(x); got != (x == loaded) || !errors.Is(err, want) {
				t.Errorf("guarded %v: Lookup(%d) = %v, %v; want %v, %v", guarded, x, got, err, x == loaded, want)
			}
		}
	}
}

// TestSnapshotTakesNoLock: as in RocksDB, only a registered snapshot needs the DB mutex.
func TestSnapshotTakesNoLock(t *testing.T) {
	m := New()
	x := m.AllocateCommitted()
	m.lockBoth()
	defer m.unlockBoth()
	if !m.Snapshot(core.None).Includes(x) {
		t.Errorf("a snapshot does not include xid %d", x)
	}
}
