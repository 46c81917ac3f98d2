package result

import (
	"testing"
	"time"

	"xidlab/internal/measured"
)

// waiting returns a sample of 5 ms in which some of n pinned workers each wait so long for a CPU.
func waiting(n, some int, wait time.Duration) measured.Slice {
	const wall = 5 * time.Millisecond
	c := measured.Contamination{RunDelay: time.Duration(some) * wait, CoRun: 1 - float64(wait)/float64(wall)}
	return measured.Slice{Ops: 1, Seconds: wall.Seconds(), WorkerOps: make([]int64, n), Contamination: c}
}

func TestDisturbanceIsAShare(t *testing.T) {
	const short, long = 300 * time.Microsecond, 3 * time.Millisecond
	for _, n := range []int{2, 4, 64, 192} {
		for _, c := range []struct {
			some                int
			wait                time.Duration
			contaminated, apart bool
		}{
			{n / 2, short, true, false}, {n/2 - 1, short / 3 * 2, false, false}, {n, short / 3 * 2, false, false},
			{1, short, n == 2, false}, {1, long, n <= 4, n == 2}, {n / 2, long, true, true},
		} {
			if s := waiting(n, c.some, c.wait); (s.Contaminated() != "") != c.contaminated || s.Apart() != c.apart {
				t.Errorf("%d workers, %+v: contaminated %q, apart %v", n, c, s.Contaminated(), s.Apart())
			}
		}
	}
}

func TestWaitsByDesign(t *testing.T) {
	waited := measured.Contamination{CoRun: 0.4, RunDelay: 60 * time.Millisecond}
	for name, c := range map[string]struct {
		row                   measured.Row
		cpus                  int // recorded in the sample
		unpinned              bool
		contaminated, isApart int // on an idle machine
	}{
		"pinned":                 {measured.Row{Threads: 2, Pinned: true}, 0, true, 1, 1},
		"unpinned":               {measured.Row{Threads: 2}, 0, false, 1, 1},
		"a variant that waits":   {measured.Row{Threads: 2}, 0, true, 0, 1},
		"more threads than CPUs": {measured.Row{Threads: 256}, 0, false, 0, 0},
		"few CPUs of many":       {measured.Row{Threads: 2, Pinned: true}, 1, false, 0, 0},
		"the store":              {measured.Row{Threads: 1, Facts: measured.RowFacts{Kind: measured.KindStore}}, 0, false, 0, 0},
	} {
		r, s := sampleRun(), measured.Slice{Ops: 1, Seconds: 0.05, WorkerOps: make([]int64, c.row.Threads), CPUs: c.cpus}
		s.Contamination, r.Unpinned = waited, c.unpinned
		c.row.Slices = []measured.Slice{s}
		if f := r.Index().Figures(&c.row); f.Contaminated != c.contaminated || f.Apart != c.isApart ||
			r.Disturbed(&c.row, s) != (c.contaminated+c.isApart > 0) {
			t.Errorf("%s: %d contaminated, %d apart", name, f.Contaminated, f.Apart)
		}
		stolen := s
		if stolen.Contamination = (measured.Contamination{CoRun: 1, Steal: 30 * time.Millisecond}); !r.Disturbed(&c.row,
			stolen) {
			t.Errorf("%s: the hypervisor disturbs nothing", name)
		}
		if r.Busy = true; !r.Disturbed(&c.row, s) {
			t.Errorf("%s: a busy machine disturbs nothing", name)
		}
	}
}
