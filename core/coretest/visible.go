package coretest

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/core"
)

// pageOf returns rows that have each of xs as the creator, as the deleter, as both,
// and paired with another of xs.
func pageOf(xs []core.Xid) []core.Version {
	rows := make([]core.Version, 0, 4*len(xs))
	for i, x := range xs {
		other := xs[(7*i+3)%len(xs)]
		rows = append(rows, core.Version{Xmin: x}, core.Version{Xmax: x}, core.Version{Xmin: x, Xmax: x}, core.Version{Xmin: other, Xmax: x})
	}
	return rows
}

// checkPage compares core.Visible and core.VisibleBatch with s.Lookup, errors included.
// The caller compares Lookup with the specification. No other thread may change what s
// answers meanwhile: roll back its owner, or make it too old.
func checkPage(s core.Snapshot, rows []core.Version) error {
	// The batch goes first, since a lookup may leave the manager with less to decide.
	got := slices.Repeat([]bool{true}, len(rows))
	batchErr := core.VisibleBatch(s, rows, got)
	for i, row := range rows {
		want, wantErr := s.Lookup(row.Xmin)
		if want && row.Xmax != core.None {
			var deleted bool
			deleted, wantErr = s.Lookup(row.Xmax)
			want = !deleted
		}
		want = want && wantErr == nil
		differs := func(op string, got bool, err error) error {
			return fmt.Errorf("%s of row %d (xmin %s, xmax %s) = %v, %v, want %v, %v", op, i, name(row.Xmin), name(row.Xmax), got, err, want, wantErr)
		}
		one, err := caught(func() bool { return core.Visible(s, row.Xmin, row.Xmax) })
		if one != want || !sameLookupError(err, wantErr) {
			return differs("Visible", one, err)
		}
		if got[i] != want || wantErr != nil && !sameLookupError(batchErr, wantErr) {
			return differs("VisibleBatch", got[i], batchErr)
		}
		if wantErr != nil {
			if slices.Contains(got[i:], true) {
				return fmt.Errorf("VisibleBatch fails at row %d with %q, but leaves a later row visible", i, batchErr)
			}
			batchErr = core.VisibleBatch(s, rows[i+1:], got[i+1:])
		}
	}
	if batchErr != nil {
		return fmt.Errorf("VisibleBatch fails with %q, but no Lookup does", batchErr)
	}
	return nil
}

func sameLookupError(a, b error) bool {
	return (a == nil) == (b == nil) && errors.Is(a, core.ErrTooOld) == errors.Is(b, core.ErrTooOld)
}

// caught returns the answer of ask, or the error with which it panics.
func caught(ask func() bool) (yes bool, err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case error:
			err = p
		default:
			panic(p)
		}
	}()
	return ask(), nil
}

// everyKindOfRow checks a page with all pairs of xids of every kind, while the snapshot's
// owner is active, after its rollback, and after its abort was pruned.
func everyKindOfRow(t *trial) {
	var xs []core.Xid
	for range 3 {
		committed, aborted, active := t.begin(), t.begin(), t.begin()
		t.commit(committed)
		t.rollback(aborted)
		xs = append(xs, committed, aborted, active)
		for range 70 { // into another block, and another word of a bitmap
			t.allocate()
		}
	}
	owner, late := t.begin(), t.begin()
	s := t.snapshot(owner)
	future := t.begin()
	t.commit(late)
	xs = append(xs, owner, late, future, core.None, s.Bound()-1, s.Bound(), core.MaxXid, core.MaxXid+1, ^core.Xid(0))
	var rows []core.Version
	for _, xmin := range xs {
		for _, xmax := range xs {
			rows = append(rows, core.Version{Xmin: xmin, Xmax: xmax})
		}
	}
	snaps := []snap{s, t.withOwner(s, future), t.withOwner(s, core.None), {name: "the zero Snapshot"}}
	check := func() {
		for _, s := range snaps {
			t.page(s, rows)
		}
		t.page(t.snapshot(core.None), rows)
	}
	check()
	t.rollback(owner)
	t.rollback(future)
	check()
	if t.have.all(prunes) {
		t.prune(t.m.PeekNext(), 5)
		check()
	}
}

// page claims that Visible and VisibleBatch agree with Lookup on the rows.
func (t *trial) page(s snap, rows []core.Version) {
	t.Helper()
	if err := checkPage(s.Snapshot, rows); err != nil {
		t.fail("%s: %v", s.name, err)
	}
}
