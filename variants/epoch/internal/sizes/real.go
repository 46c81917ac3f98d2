//go:build !sim

// Package sizes holds the constants that the sim build shrinks, so that the model checker reaches
// the slow paths within a few operations.
package sizes

const (
	MinPlaces      = 16   // the least number of initial guard slots; a power of two
	PlacesPerCPU   = 4    // initial guard slots per CPU, if that exceeds MinPlaces
	ShrinkAfter    = 4096 // slots that scans read before a mostly free guard table shrinks; a short lull does not suffice
	CachedSegments = 128
	EagerTicks     = 16 // one tick in so many clears the logical clock's flag
)
