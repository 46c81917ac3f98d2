package mvcc_test

import (
	"errors"
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
)

// The vacuum's prune waits only for the older reader, so it runs after the snapshot of the newer one.
func TestBeginAtSharesAnOpenTransactionAfterAPrune(t *testing.T) {
	onEach(t, func(t *testing.T, m core.Manager) {
		for _, options := range []mvcc.Options{{}, {Hints: true}, {Hints: true, Intervals: true}} {
			s := mvcc.Open[int](m, options)
			write := func(value int, finish func(*txn) error) {
				x := begin(t, s, mvcc.Snapshot)
				put(t, x, row(0), value)
				if err := finish(x); err != nil {
					t.Fatal(err)
				}
			}
			write(1, (*txn).Commit)
			write(2, (*txn).Rollback)
			older := begin(t, s, mvcc.Snapshot)
			s.Vacuum()
			reader := begin(t, s, mvcc.Snapshot)
			for range 3 {
				if err := older.Rollback(); err != nil {
					t.Fatal(err)
				}
				write(3, (*txn).Commit)
				s.Vacuum()
				if found, err := reader.Get(row(0)); err != nil || found.Value != 1 {
					t.Fatalf("%+v: the reader finds %v, %v; want 1", options, found.Value, err)
				}
				shared, err := s.BeginAt(reader.Snapshot())
				if err != nil {
					t.Fatalf("%+v: %v", options, err)
				}
				older, reader = reader, shared
			}
			if err := errors.Join(older.Rollback(), reader.Rollback()); err != nil {
				t.Fatal(err)
			}
		}
	})
}
