//go:build invariants || race

package mvcc

import (
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
)

// TestInvariant: a vacuum with a bound that is too high is caught before it removes
// what a snapshot sees, however that was taken.
func TestInvariant(t *testing.T) {
	for way, take := range map[string]func(s *Store[int]) (*Txn[int], error){
		"Retain":            func(s *Store[int]) (*Txn[int], error) { return s.Begin(Snapshot) },
		"BeginSerializable": func(s *Store[int]) (*Txn[int], error) { return s.Begin(Serializable) },
		"WithOwner": func(s *Store[int]) (*Txn[int], error) {
			x, err := s.Begin(Snapshot)
			if err == nil {
				_, err = x.Put(Row(core.RowKey{ID: 2}), 1)
			}
			return x, err
		},
		"RetainSnapshot": func(s *Store[int]) (*Txn[int], error) {
			x, err := s.Begin(Snapshot)
			if err != nil {
				return nil, err
			}
			defer func() { _ = x.Rollback() }()
			return s.BeginAt(x.Snapshot())
		},
	} {
		m := spec.New()
		s := Open[int](m, Options{})
		put := func(v int) {
			x, err := s.Begin(ReadCommitted)
			if err == nil {
				_, err = x.Put(Row(core.RowKey{ID: 1}), v)
			}
			if err == nil {
				err = x.Commit()
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		put(1)
		x, err := take(s)
		if err != nil {
			t.Fatal(way, err)
		}
		put(2)
		rows := &s.scopes.Load().all[0].rows
		now := m.Retain(core.None)
		panics := func() (p any) {
			defer func() { p = recover() }()
			for i := range rows.stripes {
				if st := &rows.stripes[i]; st.data.Read().chains.get(place{id: 1}) != nil {
					st.sweep(&pass{bound: m.PeekNext(), guard: now, m: m, live: &s.live}, nil, false, &usage{})
				}
			}
			return nil
		}
		if panics() == nil {
			t.Errorf("%s: what the snapshot sees was removed, and nothing noticed", way)
		}
		if err := x.Rollback(); err != nil {
			t.Fatal(way, err)
		}
		if p := panics(); p != nil {
			t.Errorf("%s: the transaction has ended: %v", way, p)
		}
	}
}
