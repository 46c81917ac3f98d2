package ssi

import (
	"maps"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A bucket holds some of the registered transactions.
//
// A transaction takes its snapshot while it holds the bucket's lock. So the order of
// registration is also the order of the snapshots, and one word can announce the oldest.
// [Tracker.oldest] reads only these words, however many transactions are or were open.
type bucket struct {
	mu     sync.Mutex
	oldest atomic.Uint64  // empty, registering, or firstAt plus the CSN of the oldest snapshot; written under mu
	txs    sync.Cell[txs] // guarded by mu, as are the transactions in it
	_      [line - 64]byte
}

const (
	empty       = 0
	registering = 1 // the only transaction has no snapshot yet, and counts as concurrent with all
	firstAt     = 2
)

// txs is a list of transactions in the order of their registration.
type txs struct {
	first, last *tx
	n           int
	byXid       map[core.Xid]*tx // nil while the list is short
	peak        int              // the most entries that byXid has had
	spare       *tx              // for the next transaction, or nil
}

// A tx is the state of a registered transaction. It is reused after the transaction ends.
type tx struct {
	xid        core.Xid
	at         uint64 // the CSN of the snapshot
	prev, next *tx
	guard      core.Guard
	reads      reads

	// These are valid during Commit and WouldBeDangerous.
	writes []key // single keys, each once
	wholes []key // the collections and scopes of the writes
	locks  lockSet
	stripe int    // in each group
	renew  uint64 // the CSN for renewWatchList, or 0 if no ring has asked for that
}

// find returns the transaction x, or nil.
func (s *txs) find(x core.Xid) *tx {
	if s.byXid != nil {
		return s.byXid[x]
	}
	t := s.last
	for t != nil && t.xid != x {
		t = t.prev
	}
	return t
}

// enter adds x to b, before x takes its snapshot.
func (k *Tracker) enter(b *bucket, x core.Xid) *tx {
	s := b.txs.Write()
	t := s.spare
	if s.spare = nil; t == nil && s.n > 0 {
		t, _ = k.spares.Get().(*tx)
	}
	if t == nil {
		t = new(tx)
	}
	t.xid, t.prev, t.reads.limit, t.reads.few = x, s.last, k.sizes.reads, k.sizes.few
	if s.last == nil {
		s.first = t
		b.oldest.Store(registering) // keeps the records of every commit that the snapshot may miss
	} else {
		s.last.next = t // the first transaction keeps those records, and cannot end while b is locked
	}
	s.last = t
	switch s.n++; {
	case s.byXid != nil:
		s.byXid[x], s.peak = t, max(s.peak, s.n)
	case s.n > k.sizes.few:
		s.byXid, s.peak = maps.Collect(s.all), s.n
	}
	return t
}

func (s *txs) all(yield func(core.Xid, *tx) bool) {
	for t := s.first; t != nil && yield(t.xid, t); {
		t = t.next
	}
}

// drop removes t from b.
func (k *Tracker) drop(b *bucket, t *tx) {
	s := b.txs.Write()
	if t.next == nil {
		s.last = t.prev
	} else {
		t.next.prev = t.prev
	}
	switch {
	case t.prev != nil:
		t.prev.next = t.next
	case t.next != nil:
		s.first = t.next
		b.oldest.Store(t.next.at + firstAt)
	default:
		s.first = nil
		b.oldest.Store(empty)
	}
	if s.n--; s.byXid != nil {
		delete(s.byXid, t.xid)
		if 4*s.n <= s.peak { // a Go map never shrinks
			if s.byXid = nil; s.n > k.sizes.few {
				s.byXid, s.peak = maps.Collect(s.all), s.n
			}
		}
	}
	t.prev, t.next, t.guard, t.renew = nil, nil, core.Guard{}, 0
	t.reads = reads{singles: k.emptied(t.reads.singles), wholes: k.emptied(t.reads.wholes)}
	t.writes, t.wholes = k.emptied(t.writes), k.emptied(t.wholes)
	if s.spare == nil {
		s.spare = t
	} else {
		k.spares.Put(t)
	}
}

// emptied returns an empty slice that keeps no key alive. It reuses the array of s, unless that is large.
func (k *Tracker) emptied(s []key) []key {
	if cap(s) > k.sizes.spareKeys {
		return nil
	}
	clear(s)
	return s[:0]
}
