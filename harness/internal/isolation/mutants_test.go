package isolation

import (
	"flag"
	"testing"

	"xidlab/internal/test/mutationtest"
)

var runMutants = flag.Bool("mutants", false, "run the tests against each mutant of the checker")

// TestMutants: every edit in isolation.mutants applies. With -mutants, the tests kill each.
func TestMutants(t *testing.T) {
	p := mutationtest.Mutate(t, ".", "isolation.mutants")
	if len(p.Mutants) < 15 {
		t.Errorf("only %d mutants", len(p.Mutants))
	}
	if *runMutants {
		p.Kill(t, "^Test(Literature|Direct|Against.*|Planted|Crowd.*|Large|UnknownOrder|OpenOrders|Assumptions|Windows|Judge)$", "-orders", "4000")
	}
}
