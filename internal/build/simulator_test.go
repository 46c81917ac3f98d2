package build

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// An overlay may not replace files under GOMODCACHE, however the module got there.
func TestLeaveCache(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOMODCACHE", filepath.Join(root, "cache"))
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "")
	const user = "module user\ngo 1.26.0\nrequire xidlab v0.0.0\n"
	files := map[string]string{
		"cache/xidlab/go.mod":                 "module xidlab\ngo 1.26.0\n",
		"cache/xidlab/core/core.go":           "package core\n",
		"cache/xidlab/core/testdata/embedded": "",
		"module/go.mod":                       user + "replace xidlab => ../cache/xidlab\n",
		"workspace/go.work":                   "go 1.26.0\nuse ./user\nreplace xidlab => ../cache/xidlab\nreplace other => ./other\n",
		"workspace/user/go.mod":               user + "require other v0.0.0\n",
		"workspace/other/go.mod":              "module other\ngo 1.26.0\n",
	}
	for name, text := range files {
		testfile.Write(t, filepath.Join(root, name), text)
	}
	for _, dir := range []string{"cache/xidlab", "module", "workspace/user"} {
		m, err := Open(t.Context(), filepath.Join(root, dir), SimulatorTag)
		if err != nil {
			t.Fatal(err)
		}
		defer m.Close()
		if err := m.leaveCache(t.Context()); err != nil {
			t.Fatalf("%s: %v", dir, err)
		}
		if found, err := m.build(t.Context(), "list", "-f", "{{.Dir}}", "xidlab/core"); err != nil || !strings.Contains(found, filepath.Base(m.temp)) {
			t.Errorf("%s: xidlab/core is in %s: %v", dir, found, err)
		} else if _, err := os.Stat(filepath.Join(found, "testdata/embedded")); err != nil {
			t.Errorf("%s: xidlab embeds test data, which the copy lacks: %v", dir, err)
		}
	}
	for name, text := range files {
		if testfile.Read(t, filepath.Join(root, name)) != text {
			t.Errorf("%s was changed", name)
		}
	}
}
