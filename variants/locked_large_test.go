package variants

import (
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/test/testsize"
)

// TestLockedReturnMemory: a burst of any structure leaves only fixed-size buffers behind.
//
//ci:skip race -- It runs one goroutine.
func TestLockedReturnMemory(t *testing.T) {
	for _, v := range locked[:2] { // each further shard has buffers of its own
		open := func() fullManager { return v.open().(fullManager) }
		for _, c := range burstCases {
			_, before := afterBurst(open, c.burst, 1)
			if _, after := afterBurst(open, c.burst, testsize.Pick(30_000, 1_000_000)); after > before+heapSlack {
				t.Errorf("%s keeps %.0f bytes after a burst of %s, and %.0f before", v.name, after, c.name, before)
			}
		}
	}
}

// TestLockedLargeState finishes many transactions in random order, so that the active set has
// many chunks, and checks snapshots of each kind of view, row by row and in a batch.
func TestLockedLargeState(t *testing.T) {
	const n = 10_000
	for _, v := range locked {
		m, rng := v.open(), rand.New(rand.NewPCG(1, 2))
		xs := arrange(collect(n, m.Begin), shuffled)
		committed := make([]bool, n+1)
		rows, want, got := make([]core.Version, 512), make([]bool, 512), make([]bool, 512)
		for done := 0; done <= n; done += n / 10 {
			s := m.Snapshot(core.None)
			for i := range rows {
				rows[i] = core.Version{Xmin: xs[rng.IntN(n)], Xmax: xs[rng.IntN(n)] * core.Xid(i%2)}
				want[i] = committed[rows[i].Xmin] && !committed[rows[i].Xmax]
			}
			for _, x := range xs[done:min(done+n/10, n)] {
				if committed[x] = rng.IntN(4) > 0; committed[x] {
					must(m.Commit(x))
				} else {
					must(m.Rollback(x))
				}
			}
			if open, err := s.InProgress(); err != nil || !slices.Equal(open, core.NewXidSet(xs[done:]...)) {
				t.Fatalf("%s, %d finished: wrong set in progress (%v)", v.name, done, err)
			}
			allocs := testing.AllocsPerRun(5, func() { must(core.VisibleBatch(s, rows, got)) })
			if allocs > 0 && !invariants.Enabled {
				t.Errorf("%s, %d finished: a batch allocates", v.name, done)
			}
			for i, row := range rows {
				if one := core.Visible(s, row.Xmin, row.Xmax); one != want[i] || got[i] != want[i] {
					t.Fatalf("%s, %d finished: %+v is visible: %v, in a batch: %v, want %v", v.name, done, row, one, got[i], want[i])
				}
			}
		}
	}
}
