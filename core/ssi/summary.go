package ssi

import (
	"maps"

	"github.com/cespare/xxhash/v2"
)

// A summary stands for records that a full ring has evicted although an active transaction
// may need them. It covers a set of keys; see [summaries].
//
// For example, a reader stays open at CSN 10 while a million transactions commit. The ring
// keeps the newest records. The summary says only that one of its keys was written
// at CSN 900,000 or earlier. If the reader has read one of them, it assumes the worst:
// the write was to its key, and committed at CSN 11.
//
// Each field is the worst case over the evicted records, for the test that the rule applies
// to it. So a summary can add a serialization failure, but never removes one. It affects no
// transaction whose snapshot includes the evicted commits. PostgreSQL also summarizes old
// committed transactions when its memory is full (Ports and Grittner 2012, section 6.2).
type summary struct {
	lastWriter uint64 // the largest CSN of a writer
	lastPivot  uint64 // the largest CSN of a writer that had a Tout
	firstOut   uint64 // the smallest CSN of such a Tout; valid if lastPivot is not 0
	lastIn     uint64 // the largest limit of a reader
}

// add makes sum cover the record m, which is at least as new as all that it covers. No transaction
// needs the records up to the CSN h.
func (sum *summary) add(m *mark, h uint64) {
	if m.role == reader {
		sum.lastIn = max(sum.lastIn, m.limit)
		return
	}
	sum.lastWriter = m.csn
	if m.limit == never {
		return
	}
	if sum.lastPivot <= h { // every snapshot includes the earlier pivots
		sum.firstOut = never
	}
	sum.lastPivot, sum.firstOut = m.csn, min(sum.firstOut, m.limit)
}

// outAfter returns the earliest Tout that a writer after the snapshot at may have had, or never.
func (sum summary) outAfter(at uint64) uint64 {
	if sum.lastPivot <= at {
		return never
	}
	return sum.firstOut
}

// summaries holds each evicted record of one ring twice: by the hash of its key, and by its collection
// and tenant. Either copy alone finds every conflict, so a conflict is assumed only if both allow it.
// The first tells a few busy keys from the rest of their collection. The second tells a collection or
// tenant from the others, however many keys those have.
//
// The memory is bounded. If byName has no room for another tenant, the record goes to a summary of all
// tenants of its collection. If there is no room for that either, it goes to rest. Room can become free
// later, so a search reads all three. A scope of the [watchList] has one more summary, which a search
// reads instead.
type summaries struct {
	byKey  []summary
	byName map[uint64]summary // by key.whole or allTenants; names with equal hashes share a summary
	rest   summary

	watched   map[scopeName]summary
	watchedAt uint64 // the CSN of the list from which watched has its names

	evicted int    // the number of records so far
	scanned uint64 // the horizon at the last scan of byName
}

// marksPerSummary is the capacity of a full ring, divided by the length of byKey. byName takes a
// tenant up to twice that length, and a collection up to three times.
const marksPerSummary = 4

// A scopeName has the two names of a key in byName.
type scopeName struct{ whole, allTenants uint64 }

func nameOf(k *key) scopeName { return scopeName{k.whole, xxhash.Sum64String(k.collection)} }

func (s *summaries) ofKey(k *key) *summary { return &s.byKey[k.hash>>32&uint64(len(s.byKey)-1)] }

func (s *summaries) ofName(n scopeName) [3]summary {
	if sum, ok := s.watched[n]; ok {
		return [3]summary{sum}
	}
	return [...]summary{s.byName[n.whole], s.byName[n.allTenants], s.rest}
}

// addNamed adds m to the summary of name. It reports false if that needs more than room entries.
func (s *summaries) addNamed(name uint64, room int, m *mark, h uint64) bool {
	sum, ok := s.byName[name]
	if !ok && len(s.byName) >= room {
		return false
	}
	sum.add(m, h)
	s.byName[name] = sum
	return true
}

// summarize adds the oldest record of the full ring to the summaries, so that it can be overwritten.
// No transaction needs the records up to the CSN h.
func (s *shelf) summarize(k *Tracker, h uint64) {
	n := s.size() / marksPerSummary
	if s.summaries == nil {
		s.summaries = &summaries{byKey: make([]summary, n), byName: map[uint64]summary{}}
	}
	all, m := s.summaries, s.in(s.next)
	if all.evicted++; all.evicted%n == 0 && h != all.scanned { // so many evictions pay for the scan
		all.scanned = h
		maps.DeleteFunc(all.byName, func(_ uint64, sum summary) bool { return max(sum.lastWriter, sum.lastIn) <= h })
	}
	if all.watchedAt < m.csn {
		if list := k.watchList.Load(); !list.olderThan(all.watchedAt + 1) {
			all.watch(list, h)
		}
	}
	of := m.key(k.hash)
	all.ofKey(&of).add(m, h)
	name := nameOf(&of)
	if sum, ok := all.watched[name]; ok {
		sum.add(m, h)
		all.watched[name] = sum
	}
	if !all.addNamed(name.whole, 2*n, m, h) && !all.addNamed(name.allTenants, 3*n, m, h) {
		all.rest.add(m, h)
	}
}

// evictedWriter returns a record that is at least as dangerous, for a reader of k with the snapshot
// at, as every evicted write of k. It has no xids. ok is false if the snapshot includes all such writes.
func (s *shelf) evictedWriter(k *key, at uint64) (m mark, ok bool) {
	if s.summaries == nil || s.summaries.ofKey(k).lastWriter <= at {
		return m, false
	}
	out := uint64(never)
	for _, sum := range s.summaries.ofName(nameOf(k)) {
		ok, out = ok || sum.lastWriter > at, min(out, sum.outAfter(at))
	}
	m.csn, m.limit = at+1, max(out, s.summaries.ofKey(k).outAfter(at)) // both are lower bounds
	return m, ok
}

// evictedReader reports whether an evicted read of k may be the Tin for a Tout with this CSN.
func (s *shelf) evictedReader(k *key, out uint64) bool {
	if s.summaries == nil || out > s.summaries.ofKey(k).lastIn {
		return false
	}
	named := s.summaries.ofName(nameOf(k))
	return out <= max(named[0].lastIn, named[1].lastIn, named[2].lastIn)
}
