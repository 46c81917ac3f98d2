package ledger

import (
	"math"
	"math/bits"

	"xidlab/core"
)

// Owners has the first snapshot of each active transaction that has taken one, oldest first. A transaction's later
// snapshots hide no more than its first, so they need no entry. The zero value is empty.
//
// A commit does not remove an entry. Instead, an entry counts as free once its owner has finished, so the methods take
// a function that reports whether an owner is active. That function may be late to report a finish, but never early.
// Add drops the free entries whenever the list has doubled, so every method costs O(1) amortised.
type Owners[S any] struct {
	list []Owned[S]
	head int        // the entries before it are free, and cleared
	seen []core.Xid // a hash set of the owners in list but the last, with linear probing; at most half full
	age  int        // the finishes that Aged has counted since the last Sweep
}

// An Owned is the first snapshot of a transaction.
type Owned[S any] struct {
	Owner core.Xid
	At    uint64 // the instant of the snapshot
	State S
}

// Add enters a snapshot of the active x, unless x has an entry. No entry has a later instant.
func (o *Owners[S]) Add(x core.Xid, at uint64, state S, active func(core.Xid) bool) {
	if n := len(o.list); n > 0 {
		last := &o.list[n-1]
		if last.Owner == x || n > 1 && *o.cell(x) == x {
			return
		}
		if !active(last.Owner) {
			last.Owner, last.At, last.State = x, at, state
			return
		}
	}
	if 2*len(o.list) >= len(o.seen) {
		o.Sweep(active)
	}
	if n := len(o.list); n > 0 {
		*o.cell(o.list[n-1].Owner) = o.list[n-1].Owner
	}
	o.list = append(o.list, Owned[S]{x, at, state})
}

// cell returns the cell of the hash set that has x, or else the empty one where x belongs.
func (o *Owners[S]) cell(x core.Xid) *core.Xid {
	for i := uint64(x) * 0x9e3779b97f4a7c15 >> 32; ; i++ { // Fibonacci hashing
		if cell := &o.seen[i&uint64(len(o.seen)-1)]; *cell == x || *cell == core.None {
			return cell
		}
	}
}

// Len returns the number of entries, including the free ones.
func (o *Owners[S]) Len() int { return len(o.list) }

// Sweep drops the free entries, and gives the memory of a burst back.
func (o *Owners[S]) Sweep(active func(core.Xid) bool) {
	n := 0
	for i := o.head; i < len(o.list); i++ {
		if active(o.list[i].Owner) {
			o.list[n] = o.list[i]
			n++
		}
	}
	clear(o.list[n:])
	o.list, o.head, o.age = o.list[:n], 0, 0
	size := 2 << bits.Len(uint(n+n/2))
	if size > cap(o.seen) || Oversized(size, cap(o.seen)) {
		// The extra room keeps the arrays of different processors on separate cache lines.
		o.list, o.seen = append(make([]Owned[S], 0, size/2+FirstRoom), o.list...), make([]core.Xid, size, max(size, FirstRoom))
	}
	o.seen = o.seen[:size]
	clear(o.seen)
	for i := range n - 1 {
		*o.cell(o.list[i].Owner) = o.list[i].Owner
	}
}

// Due follows each finish, and reports whether to Sweep. That is so if so few transactions are open that most entries
// are free, or if the entries have aged.
func (o *Owners[S]) Due(open int) bool { return len(o.list) > 2*open || o.Aged(1) }

// Aged counts finishes, and reports whether enough have happened since the last Sweep to pay for the next. That frees
// the entries of a burst even beside many open transactions, or behind the entry of a long one.
func (o *Owners[S]) Aged(finishes int) bool {
	if len(o.list) == 0 {
		return false
	}
	o.age += finishes
	return o.age > TrimEvery+finishesPerEntry*len(o.list)
}

// finishesPerEntry is how many finishes share the cost of sweeping one entry.
const finishesPerEntry = 16

// Oldest returns the oldest entry that is not free, or nil. The result is valid until the next call of a method.
func (o *Owners[S]) Oldest(active func(core.Xid) bool) *Owned[S] {
	for ; o.head < len(o.list) && !active(o.list[o.head].Owner); o.head++ {
		o.list[o.head] = Owned[S]{}
	}
	if o.head > len(o.list)/2 {
		o.Sweep(active)
	}
	if o.head == len(o.list) {
		return nil
	}
	return &o.list[o.head]
}

// Since returns the instant of the oldest entry that is not free, or one after everything.
func (o *Owners[S]) Since(active func(core.Xid) bool) uint64 {
	if oldest := o.Oldest(active); oldest != nil {
		return oldest.At
	}
	return math.MaxUint64
}
