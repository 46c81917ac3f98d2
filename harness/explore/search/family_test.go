//go:build sim

package search

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

type limited struct {
	core.Manager
	most int
}

func (l limited) MaxOpen() int { return l.most }

func TestFamilyWithSkippedProgramsIsIncomplete(t *testing.T) {
	for most, whole := range map[int]bool{2: false, 100: true} {
		open := func() core.Manager { return limited{rwmutex.New(), most} }
		o := searchFamily(t.Context(), open, &searchJob{Program: explore.Program{Name: "generated-pairs"}})
		if o.ended() || o.Stats.Complete != whole || o.Stats.Exhausted != whole {
			t.Errorf("room for %d: %+v", most, o)
		}
	}
}

// TestLeftoversOfSharded does not depend on a budget, unlike the search of this family by xbench explore.
func TestLeftoversOfSharded(t *testing.T) {
	i := slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == "sharded" })
	o := searchEach(t.Context(), variants.All[i].Small, explore.Program{Name: "generated-leftovers"}, onePreemption)
	if o.ended() || !o.Stats.Exhausted || o.Stats.Cut > 0 {
		t.Errorf("%+v: %+v", o, o.Violation)
	}
	t.Logf("%d executions", o.Stats.Executions)
}
