package epoch

import (
	"path"
	"testing"

	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// TestStructureMutants checks that the property tests of each internal package kill that package's mutants.
func TestStructureMutants(t *testing.T) {
	testsize.Compiles(t)
	const tests = "^Test(.*Model|Trie|SweptFrameStays|UpToLow|SearchesSkipRuns)$"
	mutated, binaries := mutationtest.Mutate(t, ".", "structures.mutants"), map[string]mutationtest.Binary{}
	for _, m := range mutated.Mutants {
		name := path.Dir(m.Name)
		if binaries[name] == "" {
			binaries[name] = mutated.Build(t, "./internal/"+name)
			if out := binaries[name].Run(t, "", tests); out != "" {
				t.Fatalf("the tests of %s fail without a mutant:\n%s", name, out)
			}
		}
		if binaries[name].Run(t, m.Name, tests, "-test.timeout=2m") == "" {
			t.Errorf("%s survives: %s", m.Name, m.About)
		}
	}
}

// TestSweepMutants checks that the tests of sweeps, with the model checker, kill each of their mutants.
func TestSweepMutants(t *testing.T) {
	testsize.Compiles(t)
	const tests = "^Test(Sweep(LosesToSummary|PushesPastLastRule|StartsAtItsRules)|StepIsNeverSealed|MoveLosesTo.*)$"
	mutationtest.Mutate(t, ".", "sweep.mutants", "sim").Kill(t, tests)
}

// TestClockMutants checks that the model checker kills each mutant of the logical clock twice: on the clock alone, and
// through the manager.
func TestClockMutants(t *testing.T) {
	testsize.Compiles(t)
	mutated := mutationtest.Mutate(t, ".", "clock.mutants", "sim")
	for dir, test := range map[string]string{"./internal/clock": "^TestConcurrentSteps$", ".": "^TestGuardedCommits$"} {
		binary := mutated.Build(t, dir)
		if out := binary.Run(t, "", test); out != "" {
			t.Fatalf("%s fails without a mutant:\n%s", test, out)
		}
		for _, m := range mutated.Mutants {
			if binary.Run(t, m.Name, test) == "" {
				t.Errorf("%s survives %s: %s", m.Name, test, m.About)
			}
		}
	}
}
