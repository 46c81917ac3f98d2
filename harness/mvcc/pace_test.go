package mvcc

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"xidlab/internal/test/testsize"
)

const (
	promisedVacuums          = 512 // see "Costs of the vacuum" in doc.go
	batchRows, batchVersions = 4, 16
)

// newBatchLoad returns a load whose store keeps arrays only for its writes.
func newBatchLoad(name string) *load {
	l := newLoad(name)
	l.limits.surplus = 0
	return l
}

func (l *load) stripe() *striped[int] {
	return l.scope(new(rowKey(0)), true).rows.stripes[0].data.Read()
}

// spareVersions returns the unused room in the arrays of the rows.
func (l *load) spareVersions() int64 {
	return l.stripe().arrays.spare()
}

// batch gives each hot row the given number of versions, and reports whether that allocated an array.
func (l *load) batch(versions int) (allocated bool) {
	before := l.stripe().arrays.capacity
	for i := range batchRows * versions {
		l.commit(i % batchRows)
	}
	return l.stripe().arrays.capacity != before
}

// pause vacuums the store. With trickle, each vacuum follows one write.
func (l *load) pause(vacuums int, trickle bool) {
	for range vacuums {
		if trickle {
			l.commit(hotRow)
		}
		l.Vacuum()
	}
}

// history runs batches of any size, pauses of any length, and phases with readers and pins. It leaves nothing open.
func (l *load) history(rng *rand.Rand) {
	for range rng.IntN(8) {
		if rng.IntN(4) == 0 {
			l.phase(rng, 10)
		}
		for range 1 + rng.IntN(3) {
			l.batch(1 + rng.IntN(4*batchVersions))
			l.pause(1+rng.IntN(1<<rng.IntN(12)), rng.IntN(4) == 0)
		}
	}
	for _, end := range l.holders {
		end()
	}
	for _, reader := range l.short {
		wantError(reader.Commit(), nil)
	}
	if l.unpin != nil {
		l.unpin()
	}
	l.holders, l.short, l.unpin = nil, nil, nil
}

// afterHistories calls check after each of some random histories. A failing subtest has its seed in its name.
func afterHistories(t *testing.T, check func(t *testing.T, l *load, rng *rand.Rand)) {
	names := costCases()
	for seed := range testsize.Pick(45, 3000) {
		name := names[seed%len(names)]
		t.Run(fmt.Sprintf("%s, seed %d", name, seed), func(t *testing.T) {
			l, rng := newBatchLoad(name), rand.New(rand.NewPCG(uint64(seed), 0))
			l.history(rng)
			check(t, l, rng)
		})
	}
}

//ci:skip sim,race -- It runs one goroutine.
func TestQuietStoreFreesArraysAfterAnyHistory(t *testing.T) {
	afterHistories(t, func(t *testing.T, l *load, rng *rand.Rand) {
		for range 2 {
			l.batch(batchVersions)
			l.Vacuum()
		}
		trickle, allowed := rng.IntN(2) == 0, int64(0)
		if trickle {
			allowed = slack
		}
		if l.pause(promisedVacuums, trickle); l.spareVersions() > allowed {
			t.Errorf("room for %d versions is left; trickle: %v", l.spareVersions(), trickle)
		}
	})
}

//ci:skip sim,race -- It runs one goroutine.
func TestHotRowsKeepArraysAfterAnyHistory(t *testing.T) {
	const rounds, allowed = 30, 8
	afterHistories(t, func(t *testing.T, l *load, rng *rand.Rand) {
		longest, uneven, allocating := promisedVacuums>>rng.IntN(9), rng.IntN(2), 0
		for range rounds {
			if l.batch(batchVersions) {
				allocating++
			}
			l.pause(longest-uneven*rng.IntN(longest), false)
		}
		if allocating > allowed {
			t.Errorf("%d of %d batches allocate, with up to %d vacuums after each", allocating, rounds, longest)
		}
	})
}

//ci:skip sim,race -- It runs one goroutine.
func TestLongestPauseThatKeepsArrays(t *testing.T) {
	for _, trickle := range []bool{false, true} {
		l := newBatchLoad("epoch hints")
		for round := range 8 {
			if l.batch(batchVersions) && round > 2 {
				t.Errorf("batch %d allocates; trickle: %v", round, trickle)
			}
			l.pause(promisedVacuums, trickle)
		}
		if l.pause(1, trickle); l.spareVersions() > slack {
			t.Errorf("one more vacuum leaves room for %d versions; trickle: %v", l.spareVersions(), trickle)
		}
	}
}

// The store first learns to keep its arrays. Then the batches come so seldom that the first vacuum should free them.
//
//ci:skip sim,race -- It runs one goroutine.
func TestRareBatchesKeepNoArrays(t *testing.T) {
	for _, c := range []struct {
		vacuums int
		trickle bool
	}{{promisedVacuums + 1, false}, {1000, false}, {5 * promisedVacuums, true}} {
		l := newBatchLoad("epoch hints")
		for range 4 {
			l.batch(batchVersions)
			l.pause(100, false)
		}
		for round := range 5 {
			l.pause(c.vacuums-1, c.trickle)
			l.batch(batchVersions)
			if l.Vacuum(); l.spareVersions() > 0 {
				t.Errorf("%+v: batch %d leaves room for %d versions", c, round, l.spareVersions())
			}
		}
	}
}

// After a long pause, the store behaves as a new one: the first idle vacuum frees the arrays.
//
//ci:skip sim,race -- It runs one goroutine.
func TestQuietStoreForgetsItsPauses(t *testing.T) {
	l := newBatchLoad("epoch hints")
	for range 4 {
		l.batch(batchVersions)
		l.pause(100, false)
	}
	l.pause(promisedVacuums, false)
	for range 2 {
		l.batch(batchVersions)
		l.Vacuum()
	}
	kept := l.spareVersions()
	if l.Vacuum(); kept == 0 || l.spareVersions() > 0 {
		t.Errorf("two batches leave room for %d versions, and an idle vacuum for %d", kept, l.spareVersions())
	}
}
