package core_test

import (
	"fmt"

	"xidlab/core"
	"xidlab/core/spec"
)

// A snapshot does not move: a transaction that was active when it was taken
// stays out of it, even once it has committed.
func ExampleSnapshot() {
	m := spec.New()
	writer := m.Begin()
	before := m.Snapshot(core.None)
	if err := m.Commit(writer); err != nil {
		fmt.Println(err)
	}
	after := m.Snapshot(core.None)

	fmt.Println(before.Includes(writer), after.Includes(writer))
	// Output: false true
}

// A transaction that draws its xid late, at its first write, adds it to the
// snapshot that it has been reading with.
func ExampleSnapshot_WithOwner() {
	m := spec.New()
	s := m.Snapshot(core.None)
	x := m.Begin()
	fmt.Println(s.Includes(x), s.WithOwner(x).Includes(x))
	// Output: false true
}

// A row is visible if its creator is in the snapshot and its deleter is not.
func ExampleVisible() {
	m := spec.New()
	creator, deleter := m.Begin(), m.Begin()
	_ = m.Commit(creator)
	s := m.Snapshot(core.None)
	fmt.Println(core.Visible(s, creator, core.None), core.Visible(s, creator, deleter), core.Visible(s, deleter, core.None))
	// Output: true true false
}

// A guard holds the collector back, also where no transaction is active.
func ExampleRetainer() {
	m := spec.New()
	writer := m.Begin()
	g := m.Retain(core.None)
	_ = m.Commit(writer)
	fmt.Println(m.OldestRequired())
	fmt.Println(g.Release(), g.Release())
	fmt.Println(m.OldestRequired())
	// Output:
	// 1 true
	// true false
	// 2 false
}

// Two doctors are on call, and one has to be. Each sees the other and leaves:
// whatever the order, the second would have seen that he must not.
func ExampleSerializer() {
	m := spec.New()
	row := func(doctor uint64) core.RowKey { return core.RowKey{Collection: "on call", ID: doctor} }
	x, y := m.Begin(), m.Begin()
	for _, doctor := range []core.Xid{x, y} {
		if _, err := m.BeginSerializable(doctor); err != nil {
			fmt.Println(err)
		}
		_ = m.RecordCollectionRead(doctor, "on call")
	}
	fmt.Println(m.CommitSerializable(x, core.Writes{Rows: []core.RowKey{row(1)}}))
	fmt.Println(m.CommitSerializable(y, core.Writes{Rows: []core.RowKey{row(2)}}))
	fmt.Println(m.Rollback(y))
	// Output:
	// <nil>
	// commit of xid 2: could not serialize: 1 read on call, which 2 wrote; 2 read on call, which 1 wrote; roll back and try again
	// <nil>
}

// Misuse changes nothing, and says what it found.
func ExampleXidError() {
	m := spec.New()
	x := m.Begin()
	_ = m.Rollback(x)
	fmt.Println(m.Commit(x))
	fmt.Println(m.Commit(7))
	// Output:
	// commit of xid 1: not active (it is aborted)
	// commit of xid 7: not allocated yet (it is unallocated)
}

// A scan checks the headers of a whole page in one call.
func ExampleVisibleBatch() {
	m := spec.New()
	committed, active := core.AllocateCommitted(m), m.Begin()
	page := []core.Version{
		{Xmin: committed},
		{Xmin: active},
		{Xmin: committed, Xmax: active},
		{Xmin: committed, Xmax: committed},
	}
	visible := make([]bool, len(page))
	err := core.VisibleBatch(m.Snapshot(core.None), page, visible)
	fmt.Println(visible, err)
	// Output: [true false true false] <nil>
}
