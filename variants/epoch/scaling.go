package epoch

import "xidlab/core"

// The default sizes for the logical clock.
const defaultBlock, defaultSegment = 64, 4096

// The default sizes for the hardware clock.
const (
	blockPerProcessor = 8
	minBlock          = 256
	maxBlock          = 512 // larger ones gain little, as one thread allocates each segment
	minSegment        = 16384
	maxScaled         = 256 // processors, for segments of at most 1 MiB
)

// ticksPerWord of the hardware clock are more than it takes to allocate a segment.
const ticksPerWord = 4

// scaledTo fills in the sizes for the hardware clock on that many processors, unless one is
// given. It also returns how many xids their blocks hold.
//
// Without a shared clock, the allocator's bound limits throughput: each new block makes every
// processor's next snapshot miss on it. With blocks in proportion to the processors, each of
// them misses once in a fixed number of its own transactions. A segment holds a block of
// each, so that compaction seals no block in use and the directory changes rarely. The price is
// that OldestActive and a horizon have more to seal.
func (o Options) scaledTo(processors int) (_ Options, inUse int) {
	processors = powerOfTwo(min(processors, maxScaled))
	if o.Block != 0 || o.Segment != 0 {
		return o, 0
	}
	o.Block = min(max(minBlock, blockPerProcessor*processors), maxBlock)
	o.Segment = max(minSegment, processors*o.Block)
	return o, processors * o.Block
}

// awaitSegment gives the thread that allocates a large segment the time to install it. Without
// that, every processor that needs it would allocate its own. The wait is bounded and writes
// nothing, so Begin stays lock-free and a stalled thread delays it once.
func (m *Manager) awaitSegment(x core.Xid) {
	if !m.clock.isHardware || 1<<m.shift <= defaultSegment || x > core.MaxXid {
		return
	}
	deadline := m.clock.hardware.read() + ticksPerWord<<m.shift
	for !m.dir.Load().covers(x) && m.clock.hardware.read() < deadline {
	}
}
