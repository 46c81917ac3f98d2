package verdict

import (
	"math"

	"xidlab/internal/measured"
)

// Garbage is what a variant leaves to the Go GC, in the mean of some cases.
type Garbage struct {
	Bytes  float64 // allocated for each op
	Pauses float64 // the share of the time for which the Go GC stopped all goroutines
}

// A difference counts if one variant has twice as much for each op, and it reaches these amounts.
const leastBytes, LeastPauses = 1, 0.001

// compareGarbage sets Garbage if the two variants of the gain differ clearly. A default run has no room for that, and
// its report has plots instead.
func (d *decider) compareGarbage() {
	if d.Gain == nil || !d.Run.Facts.Named {
		return
	}
	var both [2]Garbage
	for i, variant := range []string{d.Gain.Of, d.Gain.Over} {
		cases := d.casesOf(d.Gain.Settings)
		for _, b := range cases {
			row := b.Entries[variant].Row
			if row == nil || row.BytesPerOp < 0 { // it was not measured
				return
			}
			both[i].Bytes += row.BytesPerOp / float64(len(cases))
			both[i].Pauses += pauseShare(row) / float64(len(cases))
		}
	}
	a, b := both[0], both[1]
	twice := func(x, y float64) bool { return max(x, y) >= 2*min(x, y) }
	moreBytes := twice(a.Bytes, b.Bytes) && math.Abs(a.Bytes-b.Bytes) >= leastBytes
	morePauses := twice(a.Pauses/d.Gain.Median, b.Pauses) && max(a.Pauses, b.Pauses) >= LeastPauses // for each op
	if moreBytes || morePauses {
		d.Garbage, d.MoreBytes = both[:], moreBytes
	}
}

func pauseShare(row *measured.Row) float64 {
	seconds := 0.0
	for _, s := range row.Slices {
		seconds += s.Seconds
	}
	return max(row.GCPause.Seconds(), 0) / seconds
}
