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
	var active, reads, writes uint64
	var sums [refusedIns + 1]uint64
	if k.hasTables() {
		active, reads, writes = k.gauges()
		for kind := range sums {
			sums[kind] = k.tally.Sum(kind)
		}
	}
	return []core.Counter{
		{Name: "ssi-registered", Gauge: true, Value: active, Meaning: "active serializable transactions; each keeps its read set"},
		{Name: "ssi-reads-kept", Gauge: true, Value: reads, Meaning: "read records kept for committed serializable transactions: 128 bytes each"},
		{Name: "ssi-writes-kept", Gauge: true, Value: writes, Meaning: "write records kept for committed serializable transactions, per key and per collection or scope"},
		{Name: "ssi-promotions", Value: sums[promotions], Meaning: "times that single-key reads were replaced by a read of their collection or scope, which saves memory but causes more false positives"},
		{Name: "ssi-refused-pivots", Value: sums[refusedPivots], Meaning: "serialization failures in which the failed transaction was the pivot of a dangerous structure"},
		{Name: "ssi-refused-ins", Value: sums[refusedIns], Meaning: "serialization failures in which the failed transaction was the first (Tin) of a dangerous structure, and the other two had committed"},
	}
}

// gauges counts the registered transactions, and the read and write records in the rings.
func (k *Tracker) gauges() (active, reads, writes uint64) {
	for i := range k.buckets {
		b := &k.buckets[i]
		if !k.unlocked {
			b.mu.Lock()
		}
		active += uint64(b.txs.Read().n)
		k.leave(b)
	}
	k.eachShelf(func(c *shelfCell) {
		s := c.Read()
		for i := range s.size() {
			switch m := s.in(uint32(i)); {
			case m.csn == 0:
			case m.role == reader:
				reads++
			default:
				writes++
			}
		}
	})
	return active, reads, writes
}
