//go:build sim

package epoch

// With few slots, and half of the clock's ticks clear, the explorer sees what is
// rare.
const (
	minPlaces      = 2
	placesPerCPU   = 0
	shrinkAfter    = 0
	cachedSegments = 2
	eagerTicks     = 2
)
