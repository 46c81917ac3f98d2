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
	for file, want := range map[string]bool{"docs/a.md": false, "results/a.json": false, "core/a.go": true, "go.mod": true} {
		dir := cloneWith(t, file)
		testfile.Write(t, filepath.Join(dir, file), "edited")
		if got := Of(dir); got == "" || strings.HasSuffix(got, "+") != want {
			t.Errorf("after an edit of %s: version %q, want modified = %v", file, got, want)
		}
	}
}

// A clone may hold a large folder that git does not track, such as a user's logs. Git's trace shows each walk.
func TestUntrackedFoldersAreNotRead(t *testing.T) {
	dir, trace := cloneWith(t, "go.mod"), filepath.Join(t.TempDir(), "trace")
	testfile.Write(t, filepath.Join(dir, "logs", "a.log"), "untracked")
	t.Setenv("GIT_TRACE2_EVENT", trace)
	t.Setenv("GIT_TRACE2_EVENT_NESTING", "10")
	if got := Of(dir); got == "" || strings.HasSuffix(got, "+") {
		t.Errorf("got the version %q", got)
	}
	if events := testfile.Read(t, trace); !strings.Contains(events, "status") || strings.Contains(events, "read_directory") {
		t.Errorf("git did more than compare the tracked files:\n%s", events)
	}
}

// cloneWith returns a repository whose only commit has one file.
func cloneWith(t *testing.T, file string) string {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, file), "old")
	const commit = "-c user.name=x -c user.email=x@example.com -c commit.gpgsign=false commit -m x"
	for _, line := range []string{"init", "add .", commit} {
		git := exec.Command("git", append([]string{"-C", dir}, strings.Fields(line)...)...)
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", line, err, out)
		}
	}
	return dir
}
