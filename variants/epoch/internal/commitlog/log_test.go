package commitlog

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/sync"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/guards"
	"xidlab/variants/epoch/internal/placement"
	"xidlab/variants/epoch/internal/sizes"
	"xidlab/variants/epoch/internal/status"
)

// newLog returns a log with segments of 8 xids, over an allocator with blocks of one.
func newLog(recycle bool) *Log {
	return newLogWith(1, Config{Segment: 8, Fan: 2, Recycle: recycle, Thresholds: sizes.For(8)})
}

func newLogWith(block int, c Config) *Log {
	l, clk, xids, words, tally := new(Log), new(clock.Clock), new(allocator.Allocator), new(status.Words), new(sync.Tally)
	clk.Init()
	xids.Init(block, 1, placement.ByStack, tally)
	words.Init(clk, tally, 1)
	l.Init(c, clk, xids, words, tally)
	return l
}

// TestStaleWriterFails: a thread that stalled with a word of one generation cannot change the next (I13).
func TestStaleWriterFails(t *testing.T) {
	l := newLog(true)
	var table guards.Table
	table.Init(l.clock, 2, 0, placement.ByStack, nil, nil)
	s, c, stale := l.Load(3)
	for x := core.Xid(1); x < 8; x++ {
		l.xids.NewBlock()
		_, c, w := l.Load(x)
		status.Decide(c, w, status.Committed, l.clock)
	}
	l.Extend(8)
	l.Compact(&table)
	l.Extend(16)
	if _, again, _ := l.Load(19); again != c || !s.Reused() {
		t.Fatal("xid 19 does not reuse the cell of xid 3")
	}
	if _, ok := status.Decide(c, stale, status.Aborted, l.clock); ok {
		t.Error("a stale abort of xid 3 has changed the word of xid 19")
	}
	if _, _, w := l.Load(3); w.State() != status.Committed {
		t.Errorf("xid 3 has the word %#x, want a commit", w)
	}
}

func TestYieldToAllocators(t *testing.T) {
	for _, c := range []struct {
		name                   string
		stalled                int64
		joining                int // one at each of the first yields
		addedAfter, wantYields int
	}{
		{"few have stalled", maxAllocators - 1, 0, 1, 0},
		{"one of them adds the segment", maxAllocators, 0, 3, 3},
		{"none of them ever runs", maxAllocators, 0, 0, maxYields},
		{"others join them", maxAllocators, 5, 0, 5 + maxYields},
	} {
		l := newLog(false)
		l.allocating.Add(c.stalled)
		x, yields := l.Current().end(), 0
		l.yieldToAllocators(x, func() {
			if yields++; yields <= c.joining {
				l.allocating.Add(1)
			}
			if yields == c.addedAfter {
				l.Extend(x)
			}
		})
		if yields != c.wantYields {
			t.Errorf("%s: %d yields, want %d", c.name, yields, c.wantYields)
		}
		l.Extend(x + 100)
		if n := l.allocating.Load(); n != c.stalled+int64(c.joining) {
			t.Errorf("%s: %d threads count as allocating, want only the stalled ones", c.name, n)
		}
	}
}

// TestRunModel checks that a run of commits reports its largest CSN, wherever in the run that is.
func TestRunModel(t *testing.T) {
	for newest := range 24 {
		array := make([]status.Cell, 32)
		for i := range array[:28] {
			array[i].Store(uint64(status.New(status.Committed, 5+uint64(i%2))))
		}
		array[newest].Store(uint64(status.New(status.Committed, 9)))
		if n, csn := committedRun(array); n != 24 || csn != 9 {
			t.Errorf("with the newest commit at %d, the run has %d words up to CSN %d", newest, n, csn)
		}
	}
}
