package workloads

import (
	"testing"

	"xidlab/variants/epoch"
)

// A vacuum without work would never be preempted in the manager's critical section.
func TestStalledVacuumHasWork(t *testing.T) {
	m := epoch.New()
	for round := range 3 {
		if n := abortAndPrune(m); n != 1 {
			t.Fatalf("round %d pruned %d aborts, want 1", round, n)
		}
	}
}
