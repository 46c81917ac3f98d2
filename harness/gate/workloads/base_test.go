package workloads

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// The gate copies harness into the base, which keeps its own core.
func TestBuildsOnAnOlderCore(t *testing.T) {
	testsize.Compiles(t)
	text, err := json.Marshal(map[string]map[string]string{"Replace": {"../../../core/declared.go": ""}})
	if err != nil {
		t.Fatal(err)
	}
	overlay := filepath.Join(t.TempDir(), "overlay.json")
	testfile.Write(t, overlay, string(text))
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-overlay", overlay, ".").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
