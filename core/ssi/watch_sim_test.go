//go:build sim

package ssi

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/mutation/fault"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
)

// Two commits ask for a watch list while a job reads. No interleaving has a data race or a deadlock.
func TestWatchListBesideOtherCalls(t *testing.T) {
	if !mutationtest.Inside(t, ".", "watch.mutants") {
		return
	}
	for _, mutant := range []fault.Fault{"", "watch/reads-unlocked", "watch/renews-under-lock"} {
		found, off := "", func() {}
		stats := sched.Explore(t.Context(), sched.Config{Strategy: sched.DPOR}, func() []func() {
			off()
			k, h := New(Options{Parts: 1, Groups: 1, Stripes: 1, Buckets: 2, Most: 8}), &clock{}
			begin(t, k, h, 1)
			updateEntries(t, k, h, 12, func(i int) core.VaultKey { return entryIn(0, i, 0) })
			begin(t, k, h, 2)
			begin(t, k, h, 3)
			k.watchList.Store(nil)
			off = fault.Switch(mutant)
			return []func(){
				func() { must(t, k.RecordCollectionRead(h, 1, "own")) },
				func() { must(t, k.Commit(h, 2, rowsOf(2), nil)) },
				func() { must(t, k.Commit(h, 3, rowsOf(3), nil)) },
			}
		}, func(x *sched.Execution) bool {
			if failed := x.Failure(); failed != nil {
				found = failed.Kind.String() + ": " + failed.Text
			}
			return found == ""
		})
		if off(); (found == "") != (mutant == "") || mutant == "" && !stats.Complete {
			t.Errorf("with the mutant %q, %d executions find %q", mutant, stats.Executions, found)
		}
	}
}
