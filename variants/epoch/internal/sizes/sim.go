//go:build sim

package sizes

const MinPlaces, PlacesPerCPU, ShrinkAfter, CachedSegments, EagerTicks = 2, 0, 0, 2, 2
