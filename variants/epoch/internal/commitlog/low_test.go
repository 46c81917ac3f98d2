package commitlog

import (
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

// TestUpToLow starts from each xid below a low mark that has passed two summaries, each with an abort. The result is
// the first abort from that xid on. An abort below the start shows whether the walk reads segments again.
func TestUpToLow(t *testing.T) {
	const low = 16
	for _, withFrames := range []bool{false, true} {
		l := newLog(false)
		l.Extend(low)
		aborted := func(x core.Xid) bool { return x == 3 || x == 15 }
		for x := core.Xid(1); x < low; x++ {
			l.xids.NewBlock()
			outcome := status.Committed
			if aborted(x) {
				outcome = status.Aborted
			}
			_, c, w := l.Load(x)
			status.Decide(c, w, outcome, l.clock)
		}
		c := compaction{d: l.Current()}
		for _, first := range []core.Xid{0, 8} {
			sum, _ := c.summarize(c.d.Segment(first), withFrames)
			c.replace(first, sum)
		}
		l.update(func(d *Directory) { d.replace(c.changes) })
		l.Low.xid.Store(low)
		for from := core.Xid(1); from <= low+1; from++ {
			want := from
			for want < low && !aborted(want) {
				want++
			}
			if got := l.Current().upToLow(from); got != want {
				t.Errorf("frames %v: upToLow(%d) = %d, want %d", withFrames, from, got, want)
			}
		}
		l.Low.xid.Store(14)
		if got := l.Current().upToLow(4); got != 14 {
			t.Errorf("frames %v: upToLow(4) = %d, want the low mark 14", withFrames, got)
		}
	}
}
