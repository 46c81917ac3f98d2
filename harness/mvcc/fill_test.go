package mvcc_test

import (
	"slices"
	"testing"

	"xidlab/harness/mvcc"
	"xidlab/internal/test/varianttest"
	"xidlab/variants"
)

func TestFill(t *testing.T) {
	const rows = 10
	for _, v := range varianttest.With[varianttest.Guarded](t, variants.All, variants.SessionsOnly) {
		s := mvcc.Open[int](v.Small(), mvcc.Options{Stripes: 3, Hints: true})
		older := begin(t, s, mvcc.Snapshot)
		if err := s.Fill("c", rows, 7); err != nil {
			t.Fatal(err)
		}
		for x, want := range map[*txn]int{older: 0, begin(t, s, mvcc.Snapshot): rows} {
			found, err := x.Scan(mvcc.Collection("c"))
			wrong := func(f mvcc.Found[int]) bool { return f.Value != 7 }
			if commit(t, x); err != nil || len(found) != want || slices.ContainsFunc(found, wrong) {
				t.Errorf("%s: a scan returns %v, %v; want %d rows", v.Name, found, err, want)
			}
		}
		if write(t, s, row(rows-1), 8); s.Vacuum() != 1 || s.Versions() != rows {
			t.Errorf("%s: %d versions are left after an update and a vacuum", v.Name, s.Versions())
		}
		if s.Fill("c", 1, 0) == nil || s.Fill("d", 0, 0) == nil {
			t.Errorf("%s: Fill accepts a collection that exists, or no rows", v.Name)
		}
	}
}
