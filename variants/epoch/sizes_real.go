//go:build !sim

package epoch

const (
	minPlaces      = 16   // where guards start their search; a power of two
	placesPerCPU   = 4    // if that is more
	shrinkAfter    = 4096 // slots read in vain before the table shrinks, so that small bursts reuse it
	cachedSegments = 128
	eagerTicks     = 16 // of the clock
)
