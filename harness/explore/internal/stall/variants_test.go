//go:build sim

package stall

import (
	"runtime/debug"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

func TestVariants(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(1000)) // many short-lived managers on a tiny heap
	for _, v := range variants.All {
		t.Run(v.Name, func(t *testing.T) {
			if _, ok := v.Small().(core.Retainer); !ok {
				t.Skip("the variant has no horizon to check: it is no core.Retainer")
			}
			var passed, blocked, failed int
			for _, op := range Operations(v.Small()) {
				t.Run(op, func(t *testing.T) {
					r, err := Check(v.Small, op, testsize.Pick(Quick, Full))
					if err != nil {
						t.Error(err)
					}
					for _, f := range r.Failures(strings.HasPrefix(v.Name, "epoch")) {
						t.Error(f)
					}
					passed, blocked, failed = passed+r.Passed, blocked+r.Blocked, failed+r.Failed
				})
			}
			t.Logf("stalls: %d passed, %d blocked, %d failed", passed, blocked, failed)
		})
	}
}
