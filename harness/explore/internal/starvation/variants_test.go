//go:build sim

package starvation

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

func TestVariants(t *testing.T) {
	defer testsize.RelaxGC()() // 60,000 short-lived managers on a tiny heap
	for _, v := range variants.All {
		t.Run(v.Name, func(t *testing.T) {
			all := Operations(v.Small())
			completes(t, "small", v.Small, Limit, all)
			if testsize.Long() {
				completes(t, "roomy", v.Roomy, Limit, all)
				completes(t, "default", v.New, 16*Limit, all) // a segment has thousands of words
			} else { // larger blocks of xids lengthen a walk that has to reach the bound
				completes(t, "roomy", v.Roomy, Limit, []string{"OldestActive"})
			}
		})
	}
}

func completes(t *testing.T, size string, open func() core.Manager, limit int, ops []string) {
	for _, op := range ops {
		if r, err := Check(open, op, limit); err != nil {
			t.Errorf("%s manager: %v", size, err)
		} else if r.Starved {
			t.Errorf("%s manager: %v", size, r)
		}
	}
}
