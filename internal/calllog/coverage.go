package calllog

import "slices"

// Horizons counts the horizons that overlap the start or the end of a reader, and the readers during which the
// horizon has advanced. The calls must be in the order of their starts.
func Horizons(calls []Call) (overlapped, outlasted int) {
	var starts, ends []int64 // of the readers' calls; ends has the latest so far
	var latest int64
	for _, c := range calls {
		if (c.Method == StartRead || c.Method == EndRead) && c.Returned != Never {
			latest = max(latest, c.Returned)
			starts, ends = append(starts, c.Called), append(ends, latest)
		}
	}
	var advances []int64
	horizons := seriesOf(calls, Discardable)
	for i, h := range horizons.calls {
		if n, _ := slices.BinarySearch(starts, h.Returned); n > 0 && ends[n-1] > h.Called {
			overlapped++
		}
		if i > 0 && h.TS > horizons.highest[i-1] {
			advances = append(advances, h.Returned)
		}
	}
	for _, r := range Readers(calls) {
		if n, _ := slices.BinarySearch(advances, r.Start.Returned); n < len(advances) && advances[n] < r.Ended {
			outlasted++
		}
	}
	return overlapped, outlasted
}
