package base

import (
	"slices"
	"testing"

	"xidlab/internal/inspect"
)

func TestWorkAddsPipelineToTheSimulatedVariants(t *testing.T) {
	chosen := map[bool][]string{}
	for _, work := range []bool{false, true} {
		_, names, err := (&SimulatorFlags{Work: work}).choose(t.Context(), &Invocation{Variants: inspect.Own}, nil, nil)
		if chosen[work] = names; err != nil || slices.Contains(names, "pipeline") != work {
			t.Errorf("work is %v: %v, %v", work, names, err)
		}
	}
	if len(chosen[true]) != len(chosen[false])+1 {
		t.Error(chosen)
	}
}
