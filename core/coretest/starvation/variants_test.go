//go:build sim

package starvation

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/testsize"
	"xidlab/variants"
)

func TestVariants(t *testing.T) {
	for _, v := range variants.All {
		t.Run(v.Name, func(t *testing.T) {
			all := Operations(v.Small())
			completes(t, "small", v.Small, all)
			if testsize.Long() {
				completes(t, "roomy", v.Roomy, all)
				completes(t, "default", v.New, all)
			} else { // larger blocks of xids lengthen a walk that has to reach the bound
				completes(t, "roomy", v.Roomy, []string{"OldestActive"})
			}
		})
	}
}

func completes(t *testing.T, size string, open func() core.Manager, ops []string) {
	for _, op := range ops {
		if r, err := Check(open, op); err != nil {
			t.Errorf("%s manager: %v", size, err)
		} else if r.Starved {
			t.Errorf("%s manager: %v", size, r)
		}
	}
}
