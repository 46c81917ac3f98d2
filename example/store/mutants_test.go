package store

import (
	"testing"

	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// TestMutants checks that each mutant fails the one test that it names. None of these tests depends on chance.
func TestMutants(t *testing.T) {
	testsize.Compiles(t)
	p := mutationtest.Mutate(t, ".", "store.mutants")
	binary := p.Build(t, ".")
	for _, m := range p.Mutants {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			killer := "^" + m.Killers[0] + "$"
			if out := binary.Run(t, "", killer); out != "" {
				t.Fatalf("%s fails without the mutant:\n%s", killer, out)
			}
			out := binary.Run(t, m.Name, killer)
			if out == "" {
				t.Errorf("%s does not notice it", killer)
			}
			t.Log(out)
		})
	}
}
