package ssi

// A summary stands for records that a full ring has evicted although an active transaction
// may need them. A ring has several summaries, and a hash of the key selects one.
//
// For example, a reader stays open at CSN 10 while a million transactions commit. The ring
// keeps the newest records. The summary says only that some key with this hash was written
// at CSN 900,000 or earlier. If the reader has read a key with that hash, it assumes the worst:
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

// marksPerSummary is the capacity of a full ring, divided by the number of its summaries.
const marksPerSummary = 4

// summaryAt returns the summary that covers the keys with this hash, or nil if s has none. s must have a ring.
func (s *shelf) summaryAt(hash uint64) *summary {
	if s.summaries == nil {
		return nil
	}
	return &s.summaries[hash>>32&uint64(len(s.summaries)-1)]
}

// summarize adds the oldest record of the full ring to a summary, so that it can be overwritten.
// No transaction needs the records up to the CSN h.
func (s *shelf) summarize(k *Tracker, h uint64) {
	if s.summaries == nil {
		s.summaries = make([]summary, s.size()/marksPerSummary)
	}
	m := s.in(s.next)
	sum := s.summaryAt(m.key(k.hash).hash)
	if m.role == reader {
		sum.lastIn = max(sum.lastIn, m.limit)
		return
	}
	sum.lastWriter = m.csn // records are evicted in the order of their CSNs
	if m.limit == never {
		return
	}
	if sum.lastPivot <= h { // every snapshot includes the earlier pivots
		sum.firstOut = never
	}
	sum.lastPivot, sum.firstOut = m.csn, min(sum.firstOut, m.limit)
}

// evictedWriter returns a record that is at least as dangerous, for a reader of k with the snapshot
// at, as every evicted write of k. It has no xids. ok is false if the snapshot includes all such writes.
func (s *shelf) evictedWriter(k *key, at uint64) (m mark, ok bool) {
	sum := s.summaryAt(k.hash)
	if sum == nil || sum.lastWriter <= at {
		return m, false
	}
	m.csn, m.limit = at+1, never
	if sum.lastPivot > at {
		m.limit = sum.firstOut
	}
	return m, true
}

// evictedReader reports whether an evicted read of k may be the Tin for a Tout with this CSN.
func (s *shelf) evictedReader(k *key, out uint64) bool {
	sum := s.summaryAt(k.hash)
	return sum != nil && out <= sum.lastIn
}
