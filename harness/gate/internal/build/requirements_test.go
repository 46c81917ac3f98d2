package build

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// In each case, a replaced module needs a later Go than the base's go.mod names.
func TestBaseWithOldRequirements(t *testing.T) {
	testsize.Compiles(t)
	for _, c := range []struct {
		name, lib string
		more      repotest.Files
		updated   bool
	}{
		{"outside", "../lib", nil, true},
		{"the base's own fault", "./lib", nil, false},
		{"linked go.sum", "../lib", repotest.Files{"go.sum": "", "repo/go.sum": "-> $ROOT/go.sum"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			mod := func(version string) string {
				return "module x.test/m\ngo " + version + "\nrequire x.test/lib v0.0.0\nreplace x.test/lib => " + c.lib + "\n"
			}
			lib := filepath.Join("repo", c.lib)
			files := repotest.Files{
				"repo/go.mod": mod("1.23.0"), "repo/a_test.go": benchFile, "repo/x_test.go": "package p_test\nimport _ \"x.test/lib\"\n",
				lib + "/go.mod": "module x.test/lib\ngo 1.24.0\n", lib + "/lib.go": "package lib\n",
			}
			maps.Copy(files, c.more)
			root, dir := files.Committed(t)
			repotest.Files{"repo/go.mod": mod("1.24.0")}.Write(t, root)
			e, err := pairSides(t, options(t, dir))
			if got := testfile.Read(t, filepath.Join(dir, "go.mod")); got != mod("1.24.0") {
				t.Errorf("the user's go.mod is now %q", got)
			}
			if noted := strings.Contains(strings.Join(e.Gaps[requirementsGap], "\n"), "raised the requirements"); noted != c.updated {
				t.Errorf("gaps: %q", e.Gaps)
			}
			if !c.updated {
				repotest.WantPrinted(t, err, "updates to go.mod needed")
			} else if err != nil || !e.Pairs[0].Sides[Base].builds() {
				t.Fatalf("%v: %+v", err, e.Pairs)
			}
		})
	}
}
