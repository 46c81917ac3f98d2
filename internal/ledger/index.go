package ledger

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// An Index lets snapshots consult an [Aborts] without the lock. The zero value is empty.
//
// It is a hash table of words with linear probing. The holder of the lock only ever sets a key
// or a bit in it. To grow, or to shed forgotten Xids, it fills a new table and then publishes it.
//
//   - X1: a published table has every Xid whose rollback has released the lock, except those
//     that its field lost covers, until the next table is published.
//   - X2: in the same span, its field forgotten is at least every Xid that was forgotten.
//
// A reader loads the table after its snapshot was taken, so X1 and X2 hold for all that
// happened before the snapshot. Later writes add only Xids that the snapshot hides anyway.
// Where the table cannot decide, the reader takes the lock and asks the Aborts.
type Index struct{ table atomic.Pointer[table] }

type table struct {
	slots     []slot // a power of two, at most half in use
	class     Class
	lost      loss
	forgotten atomic.Uint64
}

type slot struct {
	tag  atomic.Uint64 // the word's key plus 1, or 0 if the slot is free
	bits atomic.Uint64
}

// find returns the slot of key, or false and the free slot where it belongs.
func (t *table) find(key core.Xid) (*slot, bool) {
	i, _ := bits.Mul64(uint64(key)*0x9e3779b97f4a7c15, uint64(len(t.slots))) // Fibonacci hashing
	for ; ; i++ {
		s := &t.slots[int(i)&(len(t.slots)-1)]
		if tag := s.tag.Load(); tag == uint64(key)+1 || tag == 0 {
			return s, tag != 0
		}
	}
}

func (t *table) has(x core.Xid) bool {
	w := t.class.word(x)
	s, ok := t.find(w.key)
	return ok && s.bits.Load()&w.bits != 0 // a free slot may be taken for another key by now
}

// Committed is [Aborts.Committed] without the lock, if known is true.
func (ix *Index) Committed(x core.Xid, at uint64) (committed, known bool) {
	t := ix.table.Load()
	if t == nil {
		return true, true
	}
	w := t.class.word(x) // has, written out to save a call for each row
	if s, ok := t.find(w.key); ok && s.bits.Load()&w.bits != 0 {
		return false, uint64(x) > t.forgotten.Load() // X2
	}
	return true, !t.lost.covers(x, at) // X1
}

// RulesOut reports, without the lock, whether [Aborts.RolledBack] was certainly false at the
// call: by X1, a rollback that it misses had not released the lock then.
func (ix *Index) RulesOut(x core.Xid, at uint64) bool {
	t := ix.table.Load()
	return t == nil || !t.has(x) && !t.lost.covers(x, at)
}

// An indexWriter is the lock holder's side of an Index.
type indexWriter struct {
	index *Index
	table *table
	free  int // how many more keys the table takes
}

// add reports false if there is no room for w.
func (iw *indexWriter) add(w word) bool {
	if iw.table == nil {
		return false
	}
	s, ok := iw.table.find(w.key)
	if !ok {
		if iw.free == 0 {
			return false
		}
		iw.free--
		s.tag.Store(uint64(w.key) + 1)
	}
	s.bits.Store(s.bits.Load() | w.bits)
	return true
}

// reindex replaces the table. The insertions or removals since the last one pay for it.
func (a *Aborts) reindex() {
	iw := &a.writer
	n := 1 << bits.Len(uint(3*a.indexed()))
	if iw.table != nil {
		n = max(n, min(2*len(iw.table.slots), steadySlots))
	}
	iw.table = &table{slots: make([]slot, n), class: a.class, lost: a.lost}
	iw.free = n / 2
	a.publishForgotten()
	for key, b := range a.aborted.words.all() {
		iw.add(word{key, b})
	}
	for _, e := range a.expiring.entries[a.expiring.head:] {
		iw.add(e.word)
	}
	iw.index.table.Store(iw.table) // X1, X2: only when it is complete
}

// indexed returns an upper bound on the keys that a new table needs.
func (a *Aborts) indexed() int {
	return a.aborted.words.len() + len(a.expiring.entries) - a.expiring.head
}

func (a *Aborts) publishForgotten() {
	a.writer.table.forgotten.Store(uint64(a.maxForgotten))
}

// shrinkIndex gives the memory of a burst back.
func (a *Aborts) shrinkIndex() {
	if Oversized(4*a.indexed(), len(a.writer.table.slots)) {
		a.reindex()
	}
}
