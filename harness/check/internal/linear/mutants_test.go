package linear

import (
	"flag"
	"testing"

	"xidlab/internal/test/mutationtest"
)

var runMutants = flag.Bool("mutants", false, "run the tests against each mutant of the checker")

// TestMutants: every edit in check.mutants applies. With -mutants, the tests kill each.
func TestMutants(t *testing.T) {
	p := mutationtest.Mutate(t, ".", "check.mutants")
	if len(p.Mutants) < 15 {
		t.Errorf("only %d mutants", len(p.Mutants))
	}
	if *runMutants {
		p.Kill(t, "^(TestCases|TestAgreement|TestStream.*)$")
	}
}
