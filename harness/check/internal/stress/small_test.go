package stress

import (
	"strings"
	"testing"

	"xidlab/variants"
)

// TestSmallEpoch checks histories of the epoch variants at sizes that cross every threshold.
//
//ci:skip race -- It runs one goroutine at a time.
func TestSmallEpoch(t *testing.T) {
	for _, v := range variants.All {
		if strings.HasPrefix(v.Name, "epoch") {
			t.Run(v.Name, func(t *testing.T) {
				cfg := interleaved(v.Small, scripts()...)
				cfg.Modes, cfg.Steps = []Mode{{Workers: 3}}, 40
				if rep, _ := runSound(t, cfg); rep.Idle() {
					t.Error("no operations overlapped")
				}
			})
		}
	}
}
