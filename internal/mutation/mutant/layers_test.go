package mutant

//ci:skip-package race

import "testing"

func TestLayersAreNamed(t *testing.T) {
	if got := (Kit | Progress).String(); got != "kit, progress" {
		t.Errorf("they are called %q", got)
	}
	if 1<<len(layerNames) != 2*Stall || !(Race | Explore).Has(Race) || Kit.Has(Kit|Race) {
		t.Error("a layer has no name, or a set is wrong about what it has")
	}
}
