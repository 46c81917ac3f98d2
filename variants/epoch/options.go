package epoch

import (
	"math/bits"

	"xidlab/core/ssi"
	"xidlab/variants/epoch/internal/sizes"
)

// Options configure a [Manager]. A zero field selects its default. Sizes are rounded up to powers of two.
type Options struct {
	// Segment is the number of xids in a segment of the commit log, and at least twice Block. Larger
	// segments are allocated less often, but one active transaction keeps a whole segment. The default
	// is 4096 (32 KiB). With the Hardware clock and no Block, it is 16384, or more above 32 processors.
	Segment int

	// Block is the number of xids that are reserved at a time. With 1, all goroutines share one
	// counter, and the manager is Ordered. The default is 64. With the Hardware clock and no Segment,
	// it is 8 per processor, between 256 and 512.
	Block int

	// Cursors is the number of blocks that are in use at a time. The default is four times GOMAXPROCS.
	Cursors int

	// Fan is the fan-out of the tree that holds the older segments, and at least 2. Up to twice as
	// many of the newest segments are found in one step. The default is 64.
	Fan int

	// Reclaim selects how the memory of compacted segments is freed.
	Reclaim Reclaim

	// Clock is the source of CSNs. [Manager.Fallback] tells whether it was available.
	Clock Clock

	// Serializable sizes the tracker of serializable transactions. Its Block defaults to the one above.
	Serializable ssi.Options
}

// Reclaim selects how the memory of compacted segments is freed.
type Reclaim int

const (
	// Collect leaves the memory to the Go GC. An unregistered snapshot keeps its log segments alive, so
	// its lookups keep working. Only after a prune can it return [core.ErrTooOld]: from InProgress, or
	// for an owner that began after the snapshot.
	Collect Reclaim = iota

	// Recycle reuses the memory at once, so the log allocates almost nothing in the steady state. An
	// unregistered snapshot gets [core.ErrTooOld] if it needs a status word that was overwritten.
	Recycle
)

func (r Reclaim) String() string { return [...]string{"collect", "recycle"}[r] }

// Clock names a source of commit sequence numbers (CSNs).
type Clock int

const (
	// Logical is a counter in shared memory. It works on every machine.
	Logical Clock = iota

	// Hardware is the processor's time stamp counter, with which snapshots and commits
	// write no shared cache line. A reading costs more than an uncontended Logical clock.
	//
	// It needs linux/amd64, and counters that pass a check. The first manager of a process
	// runs the check, which takes milliseconds on an idle machine and gives up after about
	// three seconds. If it fails, managers use the Logical clock: see [Manager.Fallback].
	//
	// The counters must stay as they were checked. Do not choose Hardware if the machine
	// may be suspended or migrated, or the process moved to other CPUs. A manager that
	// notices a counter going backwards panics, but it cannot notice every such step.
	Hardware
)

func (c Clock) String() string { return [...]string{"logical", "hardware"}[c] }

// The default sizes for the logical clock.
const defaultBlock, defaultSegment = 64, 4096

// scaledTo sets Block and Segment for the hardware clock on that many processors, unless o sets either. inUse is the
// number of xids in one block per processor, or 0 if o is unchanged.
//
// With the hardware clock, the allocator's counter limits throughput: each new block causes a cache miss in every
// processor's next snapshot. So blocks grow with the number of processors, which keeps the rate of misses fixed. A
// segment holds one block per processor, so that compaction seals no block in use. The price is that OldestActive and
// OldestRequired have more xids to seal.
func (o Options) scaledTo(processors int) (_ Options, inUse int) {
	const (
		blockPerProcessor  = 8
		minBlock, maxBlock = 256, 512 // larger blocks gain little, as one thread allocates each segment
		minSegment         = 16384
		maxProcessors      = 256 // for segments of at most 1 MiB
	)
	if o.Block != 0 || o.Segment != 0 {
		return o, 0
	}
	processors = powerOfTwo(min(processors, maxProcessors))
	o.Block = min(max(minBlock, blockPerProcessor*processors), maxBlock)
	o.Segment = max(minSegment, processors*o.Block)
	return o, processors * o.Block
}

// placesFor returns the initial number of guard slots, each of which is a starting point for the search for a free one.
func placesFor(cpus int) int { return max(sizes.MinPlaces, powerOfTwo(sizes.PlacesPerCPU*cpus)) }

// powerOfTwo rounds n up to a power of two.
func powerOfTwo(n int) int { return 1 << bits.Len(uint(max(n, 1)-1)) }
