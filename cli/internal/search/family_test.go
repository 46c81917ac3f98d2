//go:build sim

package search

import (
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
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
		o := searchFamily(t.Context(), open, &Job{Program: explore.Program{Name: "generated-pairs"}})
		if o.ended() || o.Stats.Complete != whole || o.Stats.Exhausted != whole {
			t.Errorf("room for %d: %+v", most, o)
		}
	}
}
