//go:build sim

package mutants

import (
	"flag"
	"testing"

	"xidlab/core/coretest"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/test/mutationtest"
)

var only = flag.String("fault", "", "run the kit on the fault of this name only, whatever it claims")

// Every fault that claims to be killed by the conformance kit is.
//
//ci:skip sim -- The step mutants requires these kills.
func TestFaultsKilled(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, m := range faults() {
		if *only == "" && !m.Claims.Has(mutant.Kit) || *only != "" && *only != m.Name {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			defer m.Switch()()
			for f := range coretest.Check(m.New) {
				t.Log(f)
				return
			}
			t.Errorf("it survived: %s", m.Mistake)
		})
	}
}
