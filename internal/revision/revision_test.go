package revision

//ci:skip-package race

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestCommitIgnoresAnEnclosingRepository(t *testing.T) {
	if got := Of("."); got != "" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyCodeModifiesTheVersion(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	for file, want := range map[string]bool{"docs/a.md": false, "results/a.json": false, "core/a.go": true, "go.mod": true} {
		dir := t.TempDir()
		testfile.Write(t, filepath.Join(dir, file), "old")
		for _, line := range []string{"init", "add .", "-c user.name=x -c user.email=x@example.com -c commit.gpgsign=false commit -m x"} {
			if out, err := exec.Command("git", append([]string{"-C", dir}, strings.Fields(line)...)...).CombinedOutput(); err != nil {
				t.Fatalf("git %s: %v\n%s", line, err, out)
			}
		}
		testfile.Write(t, filepath.Join(dir, file), "edited")
		if got := Of(dir); got == "" || strings.HasSuffix(got, "+") != want {
			t.Errorf("after an edit of %s: version %q, want modified = %v", file, got, want)
		}
	}
}
