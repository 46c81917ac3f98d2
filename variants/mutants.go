//go:build sim

package variants

import (
	"slices"

	"xidlab/variants/internal/mutants"
)

// A Mutant is a manager with one deliberate bug, used to check that the tests
// find it.
type Mutant = mutants.Mutant

// The kinds of test, called layers, that can be expected to detect (kill) a Mutant.
const (
	Kit      = mutants.Kit
	Explore  = mutants.Explore
	Race     = mutants.Race
	Progress = mutants.Progress
	Stress   = mutants.Stress

	Starvation = mutants.Starvation
	Stall      = mutants.Stall
)

// Mutants lists the mutants of a small reference manager, which cover most ways
// to violate the contract, and the mutants made by editing the real variants.
func Mutants() []Mutant { return slices.Concat(mutants.All, mutants.Faults) }

// CheckMutants returns an error if an edit has changed since the mutants were generated.
// Test results for them would then describe outdated code.
func CheckMutants() error { return mutants.Check() }
