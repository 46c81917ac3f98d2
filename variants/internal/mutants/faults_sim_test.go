//go:build sim

package mutants

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/core/coretest"
)

var only = flag.String("fault", "", "run the kit on the fault of this name only, whatever it claims")

// TestFaultsAreListed: every file of edits has a manager in Faults.
func TestFaultsAreListed(t *testing.T) {
	if err := Check(); err != nil {
		t.Error(err)
	}
}

func TestCheckNoticesNewEdits(t *testing.T) {
	for file, want := range map[string]string{"ssi.mutants": "run go generate", "new.mutants": "m has no manager"} {
		dir := t.TempDir()
		if err := cmp.Or(os.CopyFS(dir, edits), os.WriteFile(filepath.Join(dir, "edits", file), []byte("mutant m\n@ f\n- x"), 0o666)); err != nil {
			t.Fatal(err)
		}
		if err := check(os.DirFS(dir)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", file, err, want)
		}
	}
}

// Every fault that claims to be killed by the conformance kit is.
//
//ci:skip sim -- The step mutants requires these kills.
func TestFaultsKilled(t *testing.T) {
	for _, m := range Faults {
		if *only == "" && !m.Claims.Has(Kit) || *only != "" && *only != m.Name {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			defer m.Switch()()
			for f := range coretest.Check(m.New) {
				t.Log(f)
				return
			}
			t.Errorf("it survived: %s", m.Mistake)
		})
	}
}
