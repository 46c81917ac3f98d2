//go:build !sim

// Package sizes holds the constants that the sim build shrinks, so that the model checker reaches
// the slow paths within a few operations.
package sizes

const (
	MinPlaces      = 16   // where guards start to look for a slot; a power of two
	PlacesPerCPU   = 4    // if that gives more
	ShrinkAfter    = 4096 // slots read in vain before their table shrinks, so that small bursts reuse it
	CachedSegments = 128
	EagerTicks     = 16 // one tick in so many clears the logical clock's flag
)
