package sharded

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/core/ssi"
	"xidlab/internal/parameter"
	"xidlab/internal/sched"
	"xidlab/internal/test/testsize"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// TestNumbersOfShards runs the kit with one shard, where everything is of one
// class, and with more shards than what is mostly active; with one of these all keys
// of serializable transactions have the same hash, and few are remembered one by one.
func TestNumbersOfShards(t *testing.T) {
	defer testsize.RelaxGC()()
	for n, o := range map[int]ssi.Options{1: {Collide: true, Reads: 2}, 8: {Parts: 4, Buckets: 1, Least: 1}} {
		t.Run(fmt.Sprintf("%d", n), func(t *testing.T) {
			coretest.RunSuite(t, func() core.Manager { return With(n, o) }, !testsize.Long())
		})
	}
}

func TestShardsAreRounded(t *testing.T) {
	for n, want := range map[int]int{-1: 1, 0: 1, 1: 1, 2: 2, 3: 4, 64: 64} {
		if got := len(NewShards(n).shards); got != want {
			t.Errorf("NewShards(%d) has %d shards, want %d", n, got, want)
		}
	}
}

// TestDefaultShards also checks the default that xbench lists and records.
func TestDefaultShards(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for procs, want := range map[int]int{1: 1, 3: 4, 16: 16, 17: 16, 64: 16} {
		runtime.GOMAXPROCS(procs)
		got, recorded := len(New().shards), parameter.OfVariant("sharded", procs)[0].Default
		if got != want || recorded != float64(want) {
			t.Errorf("%d CPUs get %d shards, and xbench records %v; want %d", procs, got, recorded, want)
		}
	}
}

// TestSnapshotFallsBack stalls a commit in the middle of its change. A snapshot must stop trying, and wait for the
// lock.
func TestSnapshotFallsBack(t *testing.T) {
	m := NewShards(2)
	x := m.Begin()
	s := m.shard(x)
	s.mu.Lock()
	s.advance()
	result := make(chan core.Snapshot)
	go func() { result <- m.Snapshot(core.None) }()
	for m.tally.Sum(fallbacks) == 0 {
		select {
		case <-result:
			t.Fatal("a snapshot has read a shard in the middle of a change")
		default:
			runtime.Gosched()
		}
	}
	m.take(s, x, x+1)
	s.advance()
	s.mu.Unlock()
	if !(<-result).Includes(x) {
		t.Error("the snapshot misses the commit for which it has waited")
	}
	if c := m.Counters()[0]; c.Name != "cuts" || c.Value != 1 {
		t.Errorf("the first counter is %+v, want one fallback", c)
	}
}

// TestOldestGuardInAnyShard puts two guards into different guard shards, which one goroutine cannot do by calls.
func TestOldestGuardInAnyShard(t *testing.T) {
	for older := range 2 {
		m := NewShards(2)
		retain := func(k int) (g core.Guard) {
			m.guards[k].used.Store(true)
			g.Snapshot = m.Snapshot(core.None)
			m.register(&m.guards[k], m.hiddenFrom(&g.Snapshot)).set(&g)
			return g
		}
		aborted := m.Begin()
		must(m.Rollback(aborted))
		first := retain(older)
		x := m.AllocateCommitted()
		second := retain(1 - older)
		m.PruneAborted(m.PeekNext())
		if a, b := m.guards[0].records.Read().awaited, m.guards[1].records.Read().awaited; (a == 0) == (b == 0) {
			t.Errorf("older guard in shard %d: the guard shards await %d and %d, want only one (I9)", older, a, b)
		}
		h, _ := m.OldestRequired()
		if _, _, cutoff := m.CheckpointProjection(); h != x || cutoff != x {
			t.Errorf("older guard in shard %d: the horizon is %d and the cutoff %d, want %d", older, h, cutoff, x)
		}
		first.Release()
		before := m.Status(aborted)
		if second.Release(); before != core.Aborted || m.Status(aborted) != core.Committed {
			t.Errorf("older guard in shard %d: the prune did not run at the second Release", older)
		}
	}
}

// TestInProgressAfterRefusedGroup: the refusal lists the newest Xid, and the later snapshots share a view.
func TestInProgressAfterRefusedGroup(t *testing.T) {
	m := NewShards(2)
	a, b := m.Begin(), m.Begin()
	if m.CommitGroup(b, b) == nil {
		t.Fatal("a group with a duplicate commits")
	}
	for i := range 4 {
		got, err := m.Snapshot(core.None).InProgress()
		if err = errors.Join(err, sameSet("InProgress", got, core.XidSet{a, b})); err != nil {
			t.Errorf("snapshot %d: %v", i, err)
		}
	}
}

// TestQuietCut: one thread begins and commits, so at most the newest Xid is
// unfinished at any instant, and no snapshot may show another. It pauses now and
// then, for the other to take snapshots without a lock.
func TestQuietCut(t *testing.T) {
	defer sched.Perturb(2)()
	m := NewShards(2)
	var over atomic.Bool
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		defer over.Store(true)
		for i := range testsize.Pick(4000, 400_000) {
			must(m.Commit(m.Begin()))
			if i%4 == 0 {
				for range 20 {
					runtime.Gosched()
				}
			}
		}
	})
	for i := 0; !over.Load(); i++ {
		if i%16 == 0 {
			runtime.Gosched() // there may be one processor
		}
		s := m.Snapshot(core.None)
		if open, err := s.InProgress(); err != nil || len(open) > 1 || len(open) == 1 && open[0] != s.Bound()-1 {
			t.Fatalf("a snapshot with bound %d shows %v in progress (%v)", s.Bound(), open, err)
		}
	}
}
