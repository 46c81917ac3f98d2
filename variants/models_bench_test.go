package variants

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
	"xidlab/internal/ledger/contract"
)

// A costPair returns one operation without and with a cost.
type costPair func(open func() contract.Model) (without, with func(i int))

// BenchmarkForcedCosts measures what the contract adds to the models; see results/listings/models.md.
func BenchmarkForcedCosts(b *testing.B) {
	all := []string{"procarray", "readview", "commitcache"}
	for _, c := range []struct {
		name   string
		models []string
		pair   costPair
	}{
		{"connection", all[:2], connectionCost},
		{"immutable-copy/active=0", all[:2], copyCost(0)},
		{"immutable-copy/active=256", all[:1], copyCost(256)}, // in readview the comparison replaces InnoDB's copy
		{"misuse-check", all, misuseCost},
		{"aborted-set", all, abortCost},
		{"aborted-lookup", all, lookupCost},
		{"old-commits", all[2:], oldCommitCost},
	} {
		for _, name := range c.models {
			b.Run(c.name+"/"+name, func(b *testing.B) {
				const batch = 4096
				without, with := c.pair(func() contract.Model { return variant(b, name).New().(contract.Model) })
				var ratios []float64
				for b.Loop() {
					before, both, after := timeEach(batch, without), timeEach(2*batch, with), timeEach(batch, without)
					ratios = append(ratios, 2*both/(before+after))
				}
				b.ReportMetric(0, "ns/op") // suppresses the column
				b.ReportMetric(median(ratios), "ratio")
			})
		}
	}
}

func transact(m core.Manager) {
	x := m.Begin()
	m.Snapshot(x)
	must(m.Commit(x))
}

// payingAgain returns a transaction, and a transaction followed by cost.
func payingAgain(m core.Manager, cost func(i int)) (without, with func(int)) {
	return func(int) { transact(m) }, func(i int) { transact(m); cost(i) }
}

func connectionCost(open func() contract.Model) (without, with func(int)) {
	var connections contract.Connections[int]
	connections.Init(0)
	return payingAgain(open(), func(int) { connections.Acquire().Unlock() })
}

func copyCost(active int) costPair {
	return func(open func() contract.Model) (without, with func(int)) {
		m, book, copier := open(), new(contract.Book), new(contract.Copier)
		xids := collect(active, m.Begin)
		return payingAgain(m, func(i int) { copier.Copy(book, xids, core.MaxXid-core.Xid(i), contract.Unsorted) })
	}
}

// misuseCost is an upper bound: Status makes the same search as a finish, but also locks.
func misuseCost(open func() contract.Model) (without, with func(int)) {
	other := open()
	x := other.Begin()
	return payingAgain(open(), func(int) { other.Status(x) })
}

func abortCost(open func() contract.Model) (without, with func(int)) {
	m := open()
	return func(int) { must(m.Commit(m.Begin())) }, func(i int) {
		if x := abortOne(m); i%1024 == 0 {
			m.PruneAborted(x)
		}
	}
}

// lookupCost asks about xids like the young ones of the workload read-mostly.
func lookupCost(open func() contract.Model) (without, with func(int)) {
	lookups := func(aborted int) func(int) {
		const young, active = 4096, 64
		m := open()
		xids := arrange(collect(young, m.Begin), shuffled)
		for _, x := range xids[active:][:aborted] {
			must(m.Rollback(x))
		}
		must(m.CommitGroup(xids[active+aborted:]...))
		s, order := m.Snapshot(core.None), rand.New(rand.NewPCG(2, 2)).Perm(young)
		return func(i int) { s.Includes(xids[order[i%young]]) }
	}
	return lookups(0), lookups(100)
}

func oldCommitCost(open func() contract.Model) (without, with func(int)) {
	free, guarded := open(), open()
	guarded.Retain(core.None)
	for range 1 << 17 { // wraps the cache
		transact(free)
		transact(guarded)
	}
	return func(int) { transact(free) }, func(int) { transact(guarded) }
}
