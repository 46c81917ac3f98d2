//go:build sim

package sizes

const MinPlaces, PlacesPerCPU, ShrinkAfter, CachedSegments, FreshPins, EagerTicks = 2, 0, 0, 2, 1, 2
