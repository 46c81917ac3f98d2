package evidence

import (
	"errors"
	"fmt"
)

// Mutants is the result of xbench mutants. It is a kill matrix: for each mutant (a manager with a
// deliberate bug), it records which test layers detected the bug, or "killed" the mutant.
type Mutants struct {
	Full          bool     `json:"full"`   // every layer ran on every mutant, not only the layers required to kill it
	Chosen        bool     `json:"chosen"` // the command selected a subset of the mutants
	BudgetSeconds float64  `json:"budget_s"`
	WallSeconds   float64  `json:"wall_s"`
	Processes     int      `json:"processes"`
	Mutants       []Mutant `json:"mutants"`
}

// A Mutant is a manager with one deliberate bug.
type Mutant struct {
	Name    string  `json:"name"`    // the mutant's name, prefixed with its variant, such as "epoch/retry-keeps-number"
	Mistake string  `json:"mistake"` // describes the bug
	Layers  []Layer `json:"layers"`  // one result per layer, in the order of [Layers]
}

// The test layers.
const (
	LayerExplore  = "explore"  // the model checker; Cost counts executions
	LayerProgress = "progress" // the progress check, which finds operations that wait for a stalled thread
	LayerKit      = "kit"      // the conformance suite; Cost counts the operations of the failing check
	LayerStress   = "stress"   // the stress check on real threads; Cost counts operations, and varies between runs
)

// Layers lists the test layers in the order of Mutant.Layers.
var Layers = []string{LayerExplore, LayerProgress, LayerKit, LayerStress}

// A Layer is the result of one test layer on one mutant.
type Layer struct {
	Name    string  `json:"name"`
	Claimed bool    `json:"claimed"` // the layer is required to kill the mutant
	Ran     bool    `json:"ran"`
	Killed  bool    `json:"killed"`
	How     string  `json:"how,omitempty"`   // the result in a few words, as xbench mutants prints it
	Where   string  `json:"where,omitempty"` // the program, check or workload that killed the mutant
	Cost    int     `json:"cost,omitempty"`  // work done until the mutant was killed; the unit depends on the layer
	Seconds float64 `json:"seconds,omitempty"`
}

// Survived reports whether m was missed by a layer that is required to kill it.
func (m *Mutant) Survived() bool {
	claimed := false
	for _, l := range m.Layers {
		claimed = claimed || l.Claimed
		if l.Claimed && !l.Killed {
			return true
		}
	}
	return !claimed
}

func (ms *Mutants) check() error {
	if len(ms.Mutants) == 0 {
		return errors.New("there are no mutants")
	}
	seen := map[string]bool{}
	for i := range ms.Mutants {
		m := &ms.Mutants[i]
		if m.Name == "" || seen[m.Name] {
			return fmt.Errorf("mutant %d has an empty or duplicate name: %q", i, m.Name)
		}
		seen[m.Name] = true
		if len(m.Layers) != len(Layers) {
			return fmt.Errorf("mutant %s has %d layers, not %d", m.Name, len(m.Layers), len(Layers))
		}
		for k, l := range m.Layers {
			switch {
			case l.Name != Layers[k]:
				return fmt.Errorf("mutant %s has the layer %q where %q should be", m.Name, l.Name, Layers[k])
			case l.Killed && !l.Ran:
				return fmt.Errorf("mutant %s was killed by %s, which did not run", m.Name, l.Name)
			}
		}
	}
	return nil
}
