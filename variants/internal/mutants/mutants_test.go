package mutants

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/internal/test/testsize"
)

// The manager that the mutants are made of is right, or their deaths say
// nothing.
func TestSound(t *testing.T) {
	coretest.RunSuite(t, func() core.Manager { return newManager(none) }, !testsize.Long())
}

var matrix = flag.Bool("matrix", false, "run every check on every mutant, not only until the first kills it (minutes)")

// Every mutant is killed by the conformance kit. The table says by what, after
// how many operations of that check.
//
//ci:skip sim -- The step mutants requires these kills.
func TestKilled(t *testing.T) {
	if len(small) != int(mistakes)-1 {
		t.Errorf("%d mutants for %d mistakes", len(small), mistakes-1)
	}
	var table strings.Builder
	fmt.Fprintf(&table, "%-24s %6s  %s\n", "mutant", "ops", "killed by")
	for _, m := range small {
		mutant := m.Name
		for f := range coretest.Check(m.New) {
			if mutant == m.Name {
				t.Logf("%s (%s): %v", m.Name, m.Mistake, f)
			}
			fmt.Fprintf(&table, "%-24s %6d  %s\n", mutant, f.Ops, f.Check)
			if mutant = ""; !*matrix {
				break
			}
		}
		if mutant != "" {
			t.Errorf("%s survived: %s", m.Name, m.Mistake)
		}
	}
	t.Logf("\n%s", &table)
}
