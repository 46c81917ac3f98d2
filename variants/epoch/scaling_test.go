package epoch

import "testing"

func TestSizesGrowWithProcessors(t *testing.T) {
	for _, c := range []struct {
		processors  int
		given, want Options
	}{
		{2, Options{}, Options{Block: 256, Segment: 16384}},
		{48, Options{}, Options{Block: 512, Segment: 32768}},
		{4096, Options{}, Options{Block: 512, Segment: 1 << 17}},
		{64, Options{Block: 1}, Options{Block: 1}},
		{64, Options{Segment: 8}, Options{Segment: 8}},
	} {
		if got, _ := c.given.scaledTo(c.processors); got != c.want {
			t.Errorf("%d processors, %+v: got %+v", c.processors, c.given, got)
		}
	}
}
