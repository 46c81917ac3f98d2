package variants

import (
	"math/rand/v2"
	"slices"

	"xidlab/core"
)

// A growthCost builds a state of size n and returns the cost of one operation on it.
type growthCost func(m fullManager, n int) float64

var growthCases = []struct {
	name string
	n    int
	unit string
	cost growthCost
}{
	{"release-oldest-first", 5000, "ns", releaseCost(ascending)},
	{"release-newest-first", 5000, "ns", releaseCost(descending)},
	{"release-shuffled", 5000, "ns", releaseCost(shuffled)},
	{"release+required", 2000, "ns", func(m fullManager, n int) float64 {
		guards := retainMany(m, n)
		return timeAfterGC(n, func(i int) { guards[i].Release(); m.OldestRequired() })
	}},
	{"release+required-over-aborts", 1000, "ns", func(m fullManager, n int) float64 {
		guards := collect(n, func() core.Guard { abortOne(m); return m.Retain(core.None) })
		return timeAfterGC(n, func(i int) { guards[i].Release(); m.OldestRequired() })
	}},
	{"commit-owner+required", 500, "ns", func(m fullManager, n int) float64 {
		xs := beginOwners(m, n)
		return timeAfterGC(n, func(i int) { must(m.Commit(xs[i])); m.OldestRequired() })
	}},
	{"snapshot-again-beside-owners", 500, "ns", func(m fullManager, n int) float64 {
		xs := arrange(beginOwners(m, n), shuffled)
		return timeAfterGC(n, func(i int) { sink = m.Snapshot(xs[i]) })
	}},
	{"release-many-prunes", 1000, "ns", func(m fullManager, n int) float64 {
		guards := retainWithPrunes(m, n)
		return timeAfterGC(n, func(i int) { guards[i].Release() })
	}},
	{"prune-behind-guard", 1000, "ns", func(m fullManager, n int) float64 {
		defer m.Retain(core.None).Release()
		return timeAfterGC(n, func(int) { abortAndPrune(m) })
	}},
	// At both sizes epoch has collapsed the abort's segment, which costs a constant factor.
	{"prune-oldest-abort", 20_000, "ns", func(m fullManager, n int) float64 {
		xs := collect(n, func() core.Xid { return abortOne(m) })
		return timeAfterGC(1000, func(i int) { m.PruneAborted(xs[i] + 1) })
	}},
	{"prune-beside-pinned-aborts", 1000, "ns", func(m fullManager, n int) float64 {
		for range n {
			must(m.Pin(abortOne(m)))
		}
		abortAndPrune(m)
		return timeAfterGC(200, func(int) { abortAndPrune(m) })
	}},
	{"required-beside-guards", 10_000, "ns", requiredBesideGuardsCost},
	{"required-after-long-guard", 1_000_000, "ns", func(m fullManager, n int) float64 {
		g := m.Retain(core.None)
		for range n {
			must(m.Commit(m.Begin()))
		}
		g.Release()
		return timeAfterGC(1, func(int) { m.OldestRequired() })
	}},
	{"retain", 5000, "ns", func(m fullManager, n int) float64 {
		return timeAfterGC(n, func(int) { m.AllocateCommitted(); m.Retain(core.None) })
	}},
	{"retain-snapshot", 5000, "ns", func(m fullManager, n int) float64 {
		guards := arrange(retainMany(m, n), shuffled)
		return timeAfterGC(1000, func(i int) {
			g, err := m.RetainSnapshot(guards[i].Snapshot)
			must(err)
			g.Release()
		})
	}},
	{"pin-ascending", 5000, "ns", pinCost(ascending)},
	{"pin-descending", 5000, "ns", pinCost(descending)},
	{"pin-shuffled", 5000, "ns", pinCost(shuffled)},
	{"unpin-ascending", 5000, "ns", unpinCost(ascending)},
	{"unpin-descending", 5000, "ns", unpinCost(descending)},
	{"unpin-shuffled", 5000, "ns", unpinCost(shuffled)},
	{"rollback-old+snapshot", 10_000, "ns", oldRollbackCost},
	{"commit-shuffled", 5000, "ns", func(m fullManager, n int) float64 {
		xs := arrange(collect(n, m.Begin), shuffled)
		return timeAfterGC(n, func(i int) { must(m.Commit(xs[i])) })
	}},
	{"rollback-shuffled", 5000, "ns", func(m fullManager, n int) float64 {
		xs := arrange(collect(n, m.Begin), shuffled)
		return timeAfterGC(n, func(i int) { must(m.Rollback(xs[i])) })
	}},
	{"group-shuffled", 5000, "ns", func(m fullManager, n int) float64 {
		xs := arrange(collect(n, m.Begin), shuffled)
		return timeAfterGC(1, func(int) { must(m.CommitGroup(xs...)) }) / float64(n)
	}},
	{"group-refused", 5000, "ns", func(m fullManager, n int) float64 {
		xs := append(arrange(collect(n, m.Begin), shuffled), m.AllocateCommitted())
		return timeAfterGC(1, func(int) {
			if m.CommitGroup(xs...) == nil {
				panic("CommitGroup accepted a committed member")
			}
		}) / float64(n)
	}},
	{"replay-behind-guard", 1000, "ns", func(m fullManager, n int) float64 {
		defer m.Retain(core.None).Release()
		return timeAfterGC(n, func(int) { replayGap(m) })
	}},
	{"replay-behind-guard-bytes", 1000, "B", func(m fullManager, n int) float64 {
		defer m.Retain(core.None).Release()
		before := liveHeap()
		for range n {
			replayGap(m)
		}
		return max((liveHeap()-before)/float64(n), 1) // less than a byte a round is noise
	}},
}

// Each burst grows one structure to size n and empties it again.
var burstCases = []struct {
	name  string
	burst func(m fullManager, n int)
}{
	{"guards", func(m fullManager, n int) { releaseAll(retainMany(m, n)) }},
	{"prunes", func(m fullManager, n int) { releaseAll(retainWithPrunes(m, n/10)) }},
	{"pins", func(m fullManager, n int) { unpinCost(descending)(m, n) }},
	{"active", func(m fullManager, n int) {
		xs := collect(n, m.Begin)
		m.AllocateCommitted()
		m.Snapshot(core.None)
		for _, x := range arrange(xs, descending) {
			must(m.Commit(x))
		}
	}},
	{"aborts", func(m fullManager, n int) {
		collect(n, func() core.Xid { return abortOne(m) })
		m.Snapshot(core.None)
		m.PruneAborted(m.PeekNext())
	}},
	{"replay", func(m fullManager, n int) {
		defer m.Retain(core.None).Release()
		for range n / 10 {
			replayGap(m)
		}
	}},
}

var burstProbes = []struct {
	name string
	op   func(fullManager)
}{
	{"required", func(m fullManager) { m.OldestRequired() }},
	{"prune", abortAndPrune},
	{"txn", func(m fullManager) {
		x := m.Begin()
		g := m.Retain(x)
		must(m.Commit(x))
		g.Release()
	}},
}

func requiredBesideGuardsCost(m fullManager, n int) float64 {
	retainMany(m, n)
	m.OldestRequired()
	return timeAfterGC(200, func(int) { m.OldestRequired() })
}

func oldRollbackCost(m fullManager, n int) float64 {
	old := collect(200, m.Begin)
	collect(n, func() core.Xid { return abortOne(m) })
	return timeAfterGC(len(old), func(i int) { must(m.Rollback(old[i])); sink = m.Snapshot(core.None) })
}

// releaseCost releases n guards while a prune waits for them.
func releaseCost(o order) growthCost {
	return func(m fullManager, n int) float64 {
		guards := arrange(retainMany(m, n), o)
		abortAndPrune(m)
		return timeAfterGC(n, func(i int) { guards[i].Release() })
	}
}

func pinCost(o order) growthCost {
	return func(m fullManager, n int) float64 {
		xs := arrange(collect(n, m.AllocateCommitted), o)
		return timeAfterGC(n, func(i int) { must(m.Pin(xs[i])) })
	}
}

func unpinCost(o order) growthCost {
	return func(m fullManager, n int) float64 {
		xs := collect(n, m.AllocateCommitted)
		for _, x := range xs {
			must(m.Pin(x))
		}
		arrange(xs, o)
		return timeAfterGC(n, func(i int) { m.Unpin(xs[i]) })
	}
}

// retainMany returns n guards, oldest first, with a commit between any two.
func retainMany(m fullManager, n int) []core.Guard {
	return collect(n, func() core.Guard { m.AllocateCommitted(); return m.Retain(core.None) })
}

// retainWithPrunes is retainMany with an abort and a waiting prune between any two.
func retainWithPrunes(m fullManager, n int) []core.Guard {
	return collect(n, func() core.Guard { abortAndPrune(m); return m.Retain(core.None) })
}

func releaseAll(guards []core.Guard) {
	for _, g := range guards {
		g.Release()
	}
}

func abortOne(m core.Manager) core.Xid {
	x := m.Begin()
	must(m.Rollback(x))
	return x
}

func abortAndPrune(m fullManager) { m.PruneAborted(abortOne(m) + 1) }

// replayGap observes a gap of 10,000 xids and runs one transaction.
func replayGap(m fullManager) {
	must(m.ObserveCommitted(m.PeekNext() + 10_000))
	must(m.Commit(m.Begin()))
}

func collect[T core.Xid | core.Guard](n int, next func() T) []T {
	all := make([]T, n)
	for i := range all {
		all[i] = next()
	}
	return all
}

type order int

const (
	ascending order = iota
	descending
	shuffled
)

// arrange reorders all, which is ascending, in place.
func arrange[T core.Xid | core.Guard](all []T, o order) []T {
	switch o {
	case descending:
		slices.Reverse(all)
	case shuffled:
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
	return all
}

// beginOwners begins n transactions, each with a snapshot.
func beginOwners(m fullManager, n int) []core.Xid {
	return collect(n, func() core.Xid {
		x := m.Begin()
		m.Snapshot(x)
		return x
	})
}
