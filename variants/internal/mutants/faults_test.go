package mutants

import (
	"slices"
	"testing"

	"xidlab/internal/mutation"
	"xidlab/internal/mutation/mutant"
)

// TestEditsApply checks that every edit matches the code of its variant.
func TestEditsApply(t *testing.T) {
	if _, err := mutation.Variants("../../.."); err != nil {
		t.Error(err)
	}
}

// TestEditsAreListed checks that every edit has killers and a manager.
func TestEditsAreListed(t *testing.T) {
	all, err := mutation.Read(edits, "edits/*")
	if err != nil {
		t.Fatal(err)
	}
	listed := All()
	for _, e := range all {
		if !slices.ContainsFunc(listed, func(m mutant.Mutant) bool { return m.Name == e.Name }) {
			t.Errorf("mutant %s has no manager: add its file to faults in variants/internal/mutants/faults.go", e.Name)
		}
	}
}
