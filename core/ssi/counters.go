package ssi

import "xidlab/core"

// What is counted.
const (
	promotions = iota
	refusedPivots
	refusedIns
)

func (k *Tracker) count(e *core.SerializationError) {
	if e.Xid == e.Pivot {
		k.tally.Add(refusedPivots, 1)
	} else {
		k.tally.Add(refusedIns, 1)
	}
}

// Counters returns the tracker's counters, for [core.Explainer]. It takes each
// lock in turn.
func (k *Tracker) Counters() []core.Counter {
	active, reads, writes := uint64(0), uint64(0), uint64(0)
	each := func(n int, lock func(i int) interface {
		Lock()
		Unlock()
	}, look func(i int)) {
		for i := range n {
			if m := lock(i); !k.unlocked {
				m.Lock()
				look(i)
				m.Unlock()
			} else {
				look(i)
			}
		}
	}
	type locker = interface {
		Lock()
		Unlock()
	}
	each(len(k.buckets), func(i int) locker { return &k.buckets[i].mu }, func(i int) {
		active += uint64(len(k.buckets[i].txs.Read().active))
	})
	count := func(s *shelf) {
		for i := range s.size() {
			if m := s.in(uint32(i)); m.csn == 0 {
				continue
			} else if m.role == reader {
				reads++
			} else {
				writes++
			}
		}
	}
	each(len(k.stripes), func(i int) locker { return &k.stripes[i].mu }, func(i int) {
		count(k.stripes[i].writers.Read())
		if i%k.perGroup == 0 {
			count(k.groups[i/k.perGroup].readers.Read())
		}
	})
	each(len(k.parts), func(i int) locker { return &k.parts[i].mu }, func(i int) { count(k.parts[i].marks.Read()) })
	return []core.Counter{
		{Name: "ssi-registered", Gauge: true, Value: active, Meaning: "active serializable transactions; each keeps its read set"},
		{Name: "ssi-reads-kept", Gauge: true, Value: reads, Meaning: "read records kept for committed serializable transactions: 128 bytes each"},
		{Name: "ssi-writes-kept", Gauge: true, Value: writes, Meaning: "write records kept for committed serializable transactions, per key and per collection or scope"},
		{Name: "ssi-promotions", Value: k.tally.Sum(promotions), Meaning: "times that single-key reads were replaced by a read of their collection or scope, which saves memory but causes more false positives"},
		{Name: "ssi-refused-pivots", Value: k.tally.Sum(refusedPivots), Meaning: "serialization failures in which the failed transaction was the pivot of a dangerous structure"},
		{Name: "ssi-refused-ins", Value: k.tally.Sum(refusedIns), Meaning: "serialization failures in which the failed transaction was the first (Tin) of a dangerous structure, and the other two had committed"},
	}
}
