package sharded

import (
	"testing"

	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// TestOwnMutants checks that the tests of this package find the mistakes that the shared checks cannot see.
func TestOwnMutants(t *testing.T) {
	testsize.Compiles(t)
	mutationtest.Mutate(t, ".", "sharded.mutants").Kill(t,
		"Test(Model|IdleSessionsAreSmall|ManySessionsShareSlabs|BusySessionHoldsLease|OldestGuardInAnyShard|"+
			"TakeoverFollowsTheProcessor)")
}
