package clock

import (
	"testing"

	"xidlab/variants/epoch/internal/sizes"
)

// TestContracts checks every sequence of six calls on the logical clock, in each phase of its flag.
func TestContracts(t *testing.T) {
	const calls = 6
	for ticks := range sizes.EagerTicks {
		for sequence := range 1 << (2 * calls) {
			var c Clock
			c.Init()
			var captured, obtained, fenced, latest, now uint64 // the last results
			for range ticks {
				captured, obtained = c.Capture(), c.Obtain()
			}
			for i := range calls {
				var ok bool
				switch sequence >> (2 * i) & 3 {
				case 0:
					captured = c.Capture()
					ok = captured >= max(obtained, now) && captured > fenced
				case 1:
					obtained = c.Obtain()
					ok = obtained > max(captured, fenced, latest)
				case 2:
					fenced = c.Fence()
					ok = fenced >= max(captured, obtained)
				case 3:
					latest, now = c.LatestSnapshot(), c.Now()
					ok = latest >= captured
				}
				if !ok {
					t.Fatalf("after %d ticks, call %d of %#x: captured %d, obtained %d, fenced %d, latest %d, now %d", ticks, i, sequence, captured, obtained, fenced, latest, now)
				}
			}
		}
	}
}

// TestCommitsStopWriting: without snapshots, the clock soon stops advancing.
func TestCommitsStopWriting(t *testing.T) {
	var c Clock
	c.Init()
	c.Capture()
	for range 1000 {
		c.Obtain()
	}
	if n := c.Ticks(); n == 0 || n > sizes.EagerTicks {
		t.Errorf("%d ticks for 1000 commits after one snapshot", n)
	}
}
