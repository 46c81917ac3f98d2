package workload

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/spectest"
)

// gaps hands out only every tenth xid, and reports a horizon that is 30 of its transactions old.
type gaps struct{ spectest.Full }

func (g gaps) Begin() core.Xid {
	for range 9 {
		g.AllocateCommitted()
	}
	return g.Full.Begin()
}

func (gaps) HorizonLags() bool { return true }

func (g gaps) OldestRequired() (core.Xid, bool) {
	h, _ := g.Full.OldestRequired()
	return max(h, 291) - 290, true
}

func TestLagCountsNoGaps(t *testing.T) {
	const want = 30
	for _, workers := range []int{1, 3} {
		r, err := retain().Start(gaps{spectest.New()}, workers, 1)
		if err != nil {
			t.Fatal(err)
		}
		for i := range 600 {
			r.Worker(i % workers).Step(nil)
		}
		metrics, err := r.Finish()
		i := slices.IndexFunc(metrics, func(m Metric) bool { return m.Name == "horizon-lag-xids" })
		if err != nil || i < 0 || metrics[i].Value < want-2 || metrics[i].Value > want {
			t.Errorf("%d workers: %v, %v; want a lag of about %v", workers, metrics, err, want)
		}
	}
}
