package epoch

import (
	"math/bits"

	"xidlab/variants/epoch/internal/sizes"
)

// The default sizes for the logical clock on a small machine.
const defaultBlock, defaultSegment = 64, 4096

// A layout holds the sizes of a manager. They depend on each other, so [Options.layout] derives them all.
type layout struct {
	block, cursors, segment, fan int
	lowStep                      int // the least number of xids between two moves of the low mark
	places                       int // the initial guard slots
	sizes.Thresholds
}

// layout returns the sizes for that many CPUs. hardware says whether the hardware clock is in use.
//
// Compaction seals the unused xids of a segment once two newer segments exist. If the blocks of all cursors
// span more than that, a block is sealed before its cursor has used it up. Each Begin then wastes a block, which
// makes the next seal come even sooner. So the sizes that o leaves unset keep cursors*block <= segment. That holds for
// any number of goroutines, also if GOMAXPROCS changes later.
//
// With the hardware clock, the allocator's counter limits throughput: each new block causes a cache miss in every
// CPU's next snapshot. So blocks grow with the number of CPUs, which keeps the rate of misses fixed. The price is
// that OldestActive and OldestRequired have more xids to seal.
func (o Options) layout(cpus int, hardware bool) layout {
	const (
		maxCPUs    = 1024
		maxSegment = 1 << 18 // 2 MiB: a compaction of larger ones would not end within a time slice
		minBlock   = 8       // cursors are given up before blocks get smaller
	)
	cpus = powerOfTwo(min(cpus, maxCPUs))
	given := func(n, otherwise int) int {
		if n != 0 {
			return powerOfTwo(n)
		}
		return otherwise
	}
	block, segment, inUse := defaultBlock, defaultSegment, 4*cpus // stack hashes collide, so each CPU gets four cursors
	scaled := hardware && o.Block == 0 && o.Segment == 0
	if scaled {
		block, segment, inUse = min(max(256, 8*cpus), 512), 16384, cpus // each CPU has its own cursor
	}
	inUse = given(o.Cursors, inUse)
	room := given(o.Segment, maxSegment)

	l := layout{fan: max(given(o.Fan, 64), 2), places: placesFor(cpus)}
	fitting := room / inUse
	if o.Cursors == 0 {
		fitting = max(fitting, minBlock)
	}
	l.block = given(o.Block, max(2, min(block, fitting, room/2)))
	if o.Cursors == 0 {
		inUse = min(inUse, max(room/l.block, 2))
	} else if o.Segment == 0 && o.Block > 1 {
		// Both together get no larger a segment than one of them alone. Cursors that do not fit are given up.
		room = min(room, max(defaultSegment, inUse*defaultBlock, 4*cpus*l.block))
		inUse = min(inUse, max(room/l.block, 2))
		o.Cursors = inUse
	}
	if l.block > 1 { // blocks of one xid need no cursors
		segment = max(segment, inUse*l.block)
	}
	l.segment = max(given(o.Segment, segment), 2*l.block)
	l.cursors = given(o.Cursors, min(4*cpus, l.segment/l.block))
	if scaled {
		l.lowStep = inUse * l.block / 2
	}
	if l.Thresholds = sizes.For(l.segment); l.segment <= sizes.SmallSegment {
		l.places = 2
	}
	return l
}

// placesFor returns the initial number of guard slots, each of which is a starting point for the search for a free one.
func placesFor(cpus int) int { return max(sizes.MinPlaces, powerOfTwo(sizes.PlacesPerCPU*cpus)) }

// powerOfTwo rounds n up to a power of two.
func powerOfTwo(n int) int { return 1 << bits.Len(uint(max(n, 1)-1)) }
