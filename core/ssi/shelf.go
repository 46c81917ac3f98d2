package ssi

import (
	"math"
	"sort"

	"xidlab/core"
)

// A mark is what is kept of a transaction that has committed, at a key that it
// read or wrote. It is all that the rule asks about such a transaction. For a row it
// is mostly one cache line that is looked at.
type mark struct {
	csn uint64 // the commit's number

	// Of a reader: the largest number of a Tout for which the reader, as Tin,
	// makes a dangerous structure: csn, or, if it wrote nothing, its snapshot's.
	//
	// Of a writer: the smallest number of a commit among its own out-conflicts,
	// or never.
	limit uint64

	xid        core.Xid
	out        core.Xid // of a writer: whose commit limit is
	id         uint64
	collection string
	older      uint32 // the place of the next mark of the chain
	kind       kind
	role       role

	hash, whole  uint64
	tenant, name string // of what is no row
	_            [16]byte
}

// never is a number above all that there are.
const never = math.MaxUint64

// A role is that of a mark's transaction.
type role uint8

const (
	reader role = iota
	writer
)

// at reports whether m is a mark at k, of that role.
func (m *mark) at(k *key, r role) bool {
	return m.id == k.id && m.kind == k.kind && m.role == r && m.collection == k.collection &&
		(k.kind == row || m.hash == k.hash && m.tenant == k.tenant && m.name == k.name)
}

// key returns the key of m. The mark of a row does not store its hash.
func (m *mark) key(x hasher) key {
	if m.kind == row {
		return x.row(core.RowKey{Collection: m.collection, ID: m.id})
	}
	return key{hash: m.hash, whole: m.whole, collection: m.collection, tenant: m.tenant, name: m.name, kind: m.kind}
}

// A shelf keeps the marks at some keys, in a ring, in the order of their numbers:
// it belongs to the holder of a lock, and they are put there under that lock by
// those who have just drawn theirs. A search follows a chain, newest first, and
// ends at the first mark that its transaction does not overlap with. So nothing has
// to be taken out of a chain: a mark that nobody overlaps any more is at the end of
// one, and is overwritten when its turn comes.
//
// If the mark whose turn it is may still be needed, the ring grows, so that less than
// half of it is in use; if at the end of a round less than an eighth is, it shrinks.
// So a mark costs O(1) amortised, and a shelf is at most eight times as large as it
// had to be since the last round began, or the least size. A ring of the largest size
// moves its oldest mark to a [summary] instead of growing.
//
// A place is counted up for ever, modulo 2^32. That which is no longer there is
// recognised by its distance; should it come round again after 2^32 marks without a
// new one in its chain, the search goes on in another chain, and finds what is older
// there than the place, if anything: no mark of its own is missed, since those have
// been overwritten, and no other is taken for one.
//
// With the lock it fits into one cache line, as long as it is small with the heads
// of its chains; and so does a mark at a row. The ring itself says only where they
// are.
type shelf struct {
	*ring
	last  uint64 // the largest number
	next  uint32 // the place of the next mark
	small [chains]uint32
}

// A ring is the room of a shelf.
type ring struct {
	marks []*[perChunk]mark // a power of two; so small that the allocator keeps to cache lines
	mask  uint32            // of a place
	heads []uint32          // places of the heads of chains, if there are more than sizes.fewMarks

	summaries *summaries // nil until a mark is evicted
}

const (
	perChunk = 4 // marks
	chains   = 8
)

func newRing(n, few int) *ring {
	n = powerOfTwo(max(n, perChunk))
	r := &ring{marks: make([]*[perChunk]mark, n/perChunk), mask: uint32(n - 1)}
	for i := range r.marks {
		r.marks[i] = new([perChunk]mark)
	}
	if n > few {
		r.heads = make([]uint32, n)
	}
	return r
}

// size returns how many marks s has room for.
func (s *shelf) size() int {
	if s.ring == nil {
		return 0
	}
	return int(s.mask) + 1
}

// newest returns the newest mark of the chain in which those at k are, and nil if
// there is none with a number above at.
func (s *shelf) newest(k *key, r role, at uint64) *mark {
	if s.last <= at {
		return nil
	}
	return s.mark(*s.head(k.hash, r), at)
}

// older returns the next mark of the chain, and nil if there is none with a number
// above at.
func (s *shelf) older(m *mark, at uint64) *mark { return s.mark(m.older, at) }

// mark returns the mark at a place, and nil if its number is not above at.
func (s *shelf) mark(place uint32, at uint64) *mark {
	if s.next-place > s.mask+1 {
		return nil
	}
	// It may never have been put there: then its number is 0.
	if m := s.in(place); m.csn > at {
		return m
	}
	return nil
}

// in returns the mark at a place, or what there is instead.
func (s *shelf) in(place uint32) *mark {
	place &= s.mask
	return &s.marks[place/perChunk][place%perChunk]
}

func (s *shelf) head(hash uint64, r role) *uint32 {
	h := hash>>32 ^ uint64(r)
	if s.heads == nil {
		return &s.small[h&(chains-1)]
	}
	return &s.heads[h&uint64(len(s.heads)-1)]
}

// put adds a mark, the newest, at k. There must be room.
func (s *shelf) put(k *key, m *mark) {
	to, head := s.in(s.next), s.head(k.hash, m.role)
	if to.kind|k.kind != row {
		to.hash, to.whole, to.tenant, to.name = k.hash, k.whole, k.tenant, k.name
	}
	if s.next-1-*head > s.mask { // the chain is empty; its old head could later become the place of a newer mark, and close a cycle
		*head = s.next - 1 - s.mask
	}
	to.csn, to.limit, to.xid, to.out = m.csn, m.limit, m.xid, m.out
	to.id, to.collection, to.older, to.kind, to.role = k.id, k.collection, *head, k.kind, m.role
	*head = s.next
	s.next++
	s.last = m.csn
}

// room makes room for another mark. With the least size of 1, what nobody needs is
// given up each time, so that a test sees whether it was needed.
func (s *shelf) room(k *Tracker, t *tx) {
	z, n, h := &k.sizes, s.size(), k.horizon.Load()
	if n == 0 {
		s.resize(k, z.cold, h)
		return
	}
	obsolete, wrapped := s.in(s.next).csn <= h, s.next&s.mask == 0
	if obsolete && z.least > 1 && (!wrapped || n <= z.warm) {
		return
	}
	if s.summaries == nil || wrapped || obsolete { // a ring that evicts scans the buckets only once per round
		h = k.oldest(s.last, h+1)
		need := s.live(h) + 1
		if to := min(max(2*need, z.warm), z.most); to > n || 8*need < n && n > z.warm || z.least == 1 && need <= n {
			s.resize(k, to, h)
			return
		}
	}
	if s.in(s.next).csn > h {
		s.summarize(k, h)
		if s.needsWatchList(k) {
			t.renew = max(t.renew, s.last)
		}
	}
}

// live returns how many marks have numbers above h.
func (s *shelf) live(h uint64) int {
	return sort.Search(s.size(), func(i int) bool { return s.in(s.next-1-uint32(i)).csn <= h })
}

// resize gives the shelf a ring of at least n, with the marks that have numbers above
// h. It drops the summaries: a ring that has them is resized only once its oldest mark is
// obsolete, and they stand for still older marks.
func (s *shelf) resize(k *Tracker, n int, h uint64) {
	old := *s
	*s = shelf{ring: newRing(n, k.sizes.fewMarks), last: old.last, next: 1}
	k.resized(s, old.size())
	for i := old.live(h); i > 0; i-- {
		m := old.in(old.next - uint32(i))
		of := m.key(k.hash)
		s.put(&of, m)
	}
}
