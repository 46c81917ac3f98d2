package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/counter"
)

// Counters returns counts of slow-path events and gauges of memory use. It visits every segment.
func (m *Manager) Counters() []core.Counter {
	d, usage, next, sum := m.log.Current(), m.log.Usage(), m.PeekNext(), m.tally.Sum
	lag := func(x core.Xid) uint64 { return uint64(max(next, x) - x) }
	return append([]core.Counter{
		{Name: "pushes", Value: sum(counter.Pushes), Meaning: "a reader raised the lower bound on an active transaction's CSN, by a CAS on that transaction's status word; estimated from a sample"},
		{Name: "push-retries", Value: sum(counter.PushRetries), Meaning: "a push failed because the status word had changed, and the reader loaded it again"},
		{Name: "finish-retries", Value: sum(counter.FinishRetries), Meaning: "a commit or abort had to obtain a new CSN because a reader had pushed"},
		{Name: "snapshot-retries", Value: sum(counter.SnapshotRetries), Meaning: "a snapshot was captured again because xids were allocated or the log's directory changed"},
		{Name: "ticks", Value: m.clock.Ticks(), Meaning: "the logical clock advanced, which writes a cache line that every snapshot and commit reads"},
		{Name: "blocks", Value: m.xids.Blocks(), Meaning: "a block of xids was allocated, which writes a cache line that every snapshot reads"},
		{Name: "blocks-lost", Value: sum(counter.BlocksLost), Meaning: "two goroutines refilled one cursor at once, so one of the new blocks yielded only its first xid"},
		{Name: "seals", Value: sum(counter.Seals), Meaning: "a scan of the log marked a reserved xid as never to be used, with one CAS, in order to pass it"},
		{Name: "segments-made", Value: sum(counter.SegmentsMade), Meaning: "a segment of the log was allocated, at 8 bytes per xid"},
		{Name: "segments-collapsed", Value: sum(counter.SegmentsCompacted), Meaning: "a finished segment dropped its CSNs, because every guard was younger"},
		{Name: "segments-framed", Value: sum(counter.SegmentsFramed), Meaning: "a finished segment was compressed, because an old guard still needed its CSNs"},
		{Name: "segments-reused", Value: sum(counter.SegmentsReused), Meaning: "a new segment took a spare array instead of allocating one"},
		{Name: "group-helps", Value: sum(counter.GroupHelps), Meaning: "a commit or abort first completed another thread's group commit"},
		{Name: "too-old", Value: sum(counter.TooOld), Meaning: "a call on an unregistered snapshot returned ErrTooOld"},
		{Name: "segments-held", Gauge: true, Value: usage.Arrays, Meaning: "uncompressed segments, at 8 bytes per xid"},
		{Name: "frames-held", Gauge: true, Value: usage.Frames, Meaning: "compressed segments that are kept for a guard, usually at one or two bytes per xid"},
		{Name: "outcomes-held", Gauge: true, Value: usage.Bitmaps, Meaning: "segments that are reduced to a bitmap of their aborts, at one bit per xid"},
		{Name: "spares", Gauge: true, Value: usage.Spares, Meaning: "arrays that wait to be reused"},
		{Name: "gaps", Gauge: true, Value: usage.Gaps, Meaning: "ranges of xids that ObserveCommitted has skipped; each lookup of an active xid searches them"},
		{Name: "guard-slots", Gauge: true, Value: uint64(m.guards.Len()), Meaning: "slots for guards: the table doubles when it is crowded, and shrinks when less than an eighth is held"},
		{Name: "owner-slots", Gauge: true, Value: uint64(m.guards.Owners().Len()), Meaning: "slots for the snapshots of transactions, in a table that grows and shrinks like that of the guards"},
		{Name: "oldest-active-lag", Gauge: true, Value: lag(core.Xid(m.oldest.Load())), Meaning: "xids allocated above the last result of OldestActive"},
		{Name: "horizon-lag", Gauge: true, Value: lag(core.Xid(m.horizon.Load())), Meaning: "xids allocated above the last computed horizon, or all xids if none was computed"},
		{Name: "settled-lag", Gauge: true, Value: lag(d.Settled()), Meaning: "xids above the point below which all have committed; only these can need a lookup in the log"},
		{Name: "prunes-waiting", Gauge: true, Value: uint64(d.Prunes().Waiting()), Meaning: "calls of PruneAborted that wait for older guards"},
	}, m.ssi.Counters()...)
}
