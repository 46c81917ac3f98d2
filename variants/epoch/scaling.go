package epoch

const (
	defaultBlock   = 64
	defaultSegment = 4096

	blockPerProcessor = 8
	maxScaled         = 256 // processors, for segments of at most 4 MiB
)

// scaledTo fills in the sizes for the hardware clock on that many processors, unless one is
// given. It also returns how many xids their blocks hold.
//
// Without a shared clock, the allocator's bound limits throughput: each new block makes every
// processor's next snapshot miss on it. With blocks in proportion to the processors, each of
// them misses once in a fixed number of its own transactions. A segment holds one block of
// each, so that compaction seals no block in use and the directory changes rarely. The price is
// that OldestActive and a horizon have more to seal.
func (o Options) scaledTo(processors int) (_ Options, inUse int) {
	processors = powerOfTwo(min(processors, maxScaled))
	if o.Block != 0 || o.Segment != 0 {
		return o, 0
	}
	o.Block = max(defaultBlock, blockPerProcessor*processors)
	o.Segment = max(defaultSegment, processors*o.Block)
	return o, processors * o.Block
}
