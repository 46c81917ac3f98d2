// Package varianttest selects the built-in variants that a test can run on.
package varianttest

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants"
)

// With returns those of the listed variants that implement I or have only sessions. It logs the others.
func With[I core.Manager](t testing.TB, lists ...[]variants.Variant) []variants.Variant {
	t.Helper()
	return slices.DeleteFunc(slices.Concat(lists...), func(v variants.Variant) bool {
		m := v.Small()
		_, implements := m.(I)
		if _, only := core.AsSessionsOnly(m); implements || only {
			return false
		}
		t.Logf("%s is skipped, because it lacks an optional interface that this test needs", v.Name)
		return true
	})
}

// Guarded is what a manager needs to run the store's workloads.
type Guarded interface {
	core.Manager
	core.Retainer
}
