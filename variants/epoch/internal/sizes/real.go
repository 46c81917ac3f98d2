//go:build !sim

// Package sizes holds the thresholds of a manager, and the constants that the sim build shrinks. Both
// are small in tests, so that a few operations reach the slow paths.
package sizes

const (
	MinPlaces      = 16   // the least number of initial guard slots; a power of two
	PlacesPerCPU   = 4    // initial guard slots per CPU, if that exceeds MinPlaces
	ShrinkAfter    = 4096 // see Thresholds
	CachedSegments = 128
	FreshPins      = 4  // the latest pins, which are kept outside the tree
	EagerTicks     = 16 // one tick in so many clears the logical clock's flag
)
