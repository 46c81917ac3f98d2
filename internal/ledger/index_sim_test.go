//go:build sim

package ledger

import (
	"fmt"
	"testing"

	"xidlab/core"
	"xidlab/internal/sched"
	"xidlab/internal/sync"
	"xidlab/internal/test/mutationtest"
)

// TestIndexBesideWriter explores a reader of the index beside a writer that fills a free slot,
// forgets xid 1 and replaces the table. Xids 1 and 2 had aborted before the reader's snapshot.
func TestIndexBesideWriter(t *testing.T) {
	for _, x := range []core.Xid{1, 2, 3, 64*4 + 3, 64*5 + 3, 64*6 + 3, 64*7 + 3} {
		program := func() []func() {
			var mu sync.Mutex
			var index Index
			a := NewAborts(Class{}, &index)
			a.Add(1, 0)
			a.Add(2, 0)
			writer := func() {
				mu.Lock()
				defer mu.Unlock()
				a.Add(64+3, 0)
				a.Forget([]Prune{{Below: 2, At: 2}}, 3, new(Pins), false)
				a.Add(128+3, 2)
			}
			reader := func() {
				want := x > 2
				got, known := index.Committed(x, 1)
				if known && got != want || !known && x != 1 || index.RulesOut(x, 1) != want {
					panic(fmt.Sprintf("the index is wrong about %d", x))
				}
			}
			return []func(){writer, reader}
		}
		stats := sched.Explore(t.Context(), sched.Config{}, program, func(e *sched.Execution) bool {
			if e.Failure() != nil {
				t.Errorf("schedule %v: %v", e.Schedule(), e.Failure())
			}
			return !t.Failed()
		})
		if !stats.Complete || stats.Executions < 2 {
			t.Fatalf("xid %d: %+v", x, stats)
		}
	}
}

func TestMutants(t *testing.T) {
	mutationtest.Mutate(t, ".", "ledger.mutants", "sim").Kill(t, "TestIndexBesideWriter|TestAbortsModel|TestSortedMap|TestSortedMapAsQueue|TestOldAbortMovesFewWords|TestRemovalFromPushedSet|TestSkip")
}
