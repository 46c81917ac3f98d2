package epoch

import "testing"

func TestSizesGrowWithProcessors(t *testing.T) {
	for _, c := range []struct {
		cpus                    int
		given                   Options
		block, cursors, segment int
	}{
		{2, Options{}, 64, 8, 4096},
		{48, Options{}, 64, 256, 16384},
		{4096, Options{}, 64, 4096, 1 << 18},
		{64, Options{Block: 1}, 1, 256, 4096},
		{64, Options{Block: 256}, 256, 256, 65536},
		{64, Options{Block: 1 << 16}, 1 << 16, 4, 1 << 18},
		{64, Options{Segment: 4096}, 16, 256, 4096},
		{64, Options{Segment: 64}, 8, 8, 64},
		{64, Options{Segment: 4096, Block: 64}, 64, 64, 4096},
		{2, Options{Cursors: 1024}, 64, 1024, 65536},
		{2, Options{Cursors: 1024, Segment: 4096}, 4, 1024, 4096},
		{2, Options{Cursors: 1024, Block: 64}, 64, 1024, 65536},
		{2, Options{Cursors: 1024, Block: 4096}, 4096, 16, 65536},
		{64, Options{Cursors: 1024, Block: 4096}, 4096, 64, 1 << 18},
		{2, Options{Cursors: 1, Block: 4096}, 4096, 1, 8192},
		{64, Options{Segment: 8, Block: 4, Cursors: 32}, 4, 32, 8},
		{2, Options{Clock: Hardware}, 256, 8, 16384},
		{48, Options{Clock: Hardware}, 512, 64, 32768},
		{4096, Options{Clock: Hardware}, 256, 1024, 1 << 18},
		{64, Options{Clock: Hardware, Block: 1}, 1, 256, 4096},
	} {
		if l := c.given.layout(c.cpus, c.given.Clock == Hardware); l.block != c.block || l.cursors != c.cursors || l.segment != c.segment {
			t.Errorf("%d CPUs, %+v: got %+v, want %d, %d, %d", c.cpus, c.given, l, c.block, c.cursors, c.segment)
		}
	}
}

// TestBlocksFitInASegment: on any machine, unless the options rule it out.
func TestBlocksFitInASegment(t *testing.T) {
	for cpus := 1; cpus <= 1024; cpus++ {
		for _, o := range []Options{{}, {Block: 2}, {Block: 1000}, {Segment: 4}, {Segment: 5000}, {Cursors: 3}, {Cursors: 5000},
			{Block: 16, Segment: 256}, {Block: 512, Cursors: 2048}, {Segment: 256, Cursors: 128}} {
			for _, hardware := range []bool{false, true} {
				if l := o.layout(cpus, hardware); l.cursors*l.block > l.segment || l.block < 2 {
					t.Fatalf("%d CPUs, %+v, hardware clock %v: %+v", cpus, o, hardware, l)
				}
			}
		}
	}
}
