package variants

import (
	"runtime"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/test/testsize"
)

// TestCapabilities holds the released variants to their capabilities and Price. The other
// tests skip what a variant lacks, so a new one needs only core.Manager.
func TestCapabilities(t *testing.T) {
	for _, name := range []string{"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered", "epoch-tsc", "procarray", "readview", "commitcache"} {
		v := variant(t, name)
		if v.Price == (Price{}) {
			t.Errorf("%s has no Price", v.Name)
		}
		for _, m := range []core.Manager{v.New(), v.Small(), v.Roomy()} {
			if _, ok := m.(contract.Model); !ok {
				t.Errorf("%s lacks %v", v.Name, coretest.Lacks(m))
			}
		}
	}
}

func onModels(t *testing.T, test func(*testing.T, Variant)) {
	for _, v := range All {
		if v.Models != "" {
			t.Run(v.Name, func(t *testing.T) { test(t, v) })
		}
	}
}

func TestSmallModels(t *testing.T) {
	defer testsize.RelaxGC()()
	onModels(t, func(t *testing.T, v Variant) {
		coretest.RunSuite(t, v.Small, !testsize.Long())
		if testsize.Long() {
			coretest.RunSuite(t, v.Roomy, false)
		}
	})
}

// TestModelsKeepOldSnapshots: consecutive snapshots share storage, and still differ
// wherever one of many active transactions has committed between them.
func TestModelsKeepOldSnapshots(t *testing.T) {
	onModels(t, func(t *testing.T, v Variant) {
		m := v.Roomy().(contract.Model)
		xids := arrange(collect(200, m.Begin), shuffled)
		var guards []core.Guard
		for _, x := range xids {
			guards = append(guards, m.Retain(core.None))
			must(m.Commit(x))
			m.Begin()
			m.AllocateCommitted()
		}
		for i, g := range guards {
			for k, x := range xids {
				if got := g.Includes(x); got != (k < i) {
					t.Fatalf("the snapshot after %d commits includes commit %d: %v", i, k+1, got)
				}
			}
			g.Release()
		}
	})
}

// TestModelsBoundMemory runs bursts of guards, aborts and prunes beside an idle transaction.
func TestModelsBoundMemory(t *testing.T) {
	onModels(t, func(t *testing.T, v Variant) {
		m := v.Roomy().(contract.Model)
		m.Begin()
		heapAfter := func(rounds int) float64 {
			for range rounds {
				releaseAll(collect(100, func() core.Guard { transact(m); abortOne(m); return m.Retain(core.None) }))
				m.PruneAborted(m.PeekNext())
			}
			return liveHeap()
		}
		const limit = 128 << 10 // less than a word for each transaction
		warm := heapAfter(10)
		if grown := heapAfter(testsize.Pick(150, 5000)) - warm; grown > limit {
			t.Errorf("the heap grew by %.0f bytes, want at most %d", grown, limit)
		}
		runtime.KeepAlive(m)
	})
}

// TestModelsSkipGaps would not end if a search read each xid of a gap.
func TestModelsSkipGaps(t *testing.T) {
	onModels(t, func(t *testing.T, v Variant) {
		m := v.Roomy().(contract.Model)
		below := m.Begin()
		must(m.ObserveCommitted(core.MaxXid / 2))
		committed, active := m.Begin(), m.Begin()
		g := m.Retain(core.None)
		must(m.Rollback(below))
		must(m.Commit(committed))
		for range 100 { // evicts both from a commit cache
			transact(m)
		}
		if got, err := g.InProgress(); err != nil || !slices.Equal(got, core.XidSet{below, committed, active}) {
			t.Errorf("in progress: %v, %v; want %d, %d and %d", got, err, below, committed, active)
		}
		if got, _ := m.OldestRequired(); got != committed {
			t.Errorf("the horizon is %d, want %d", got, committed)
		}
	})
}
