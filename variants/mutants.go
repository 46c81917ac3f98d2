//go:build sim

package variants

import (
	"slices"

	"xidlab/variants/internal/mutants"
)

// A Mutant is a manager with one mistake, for the tests of the tests.
type Mutant = mutants.Mutant

// The layers of the tests that a Mutant may be claimed by.
const (
	Kit      = mutants.Kit
	Explore  = mutants.Explore
	Race     = mutants.Race
	Progress = mutants.Progress
	Stress   = mutants.Stress

	Starvation = mutants.Starvation
	Stall      = mutants.Stall
)

// Mutants lists those of the small manager, which has most of the mistakes that a
// contract can be broken by, and the edits of the real variants.
func Mutants() []Mutant { return slices.Concat(mutants.All, mutants.Faults) }

// CheckMutants returns an error if an edit has changed since the mutants were generated.
// A verdict on them would then be about other code.
func CheckMutants() error { return mutants.Check() }
