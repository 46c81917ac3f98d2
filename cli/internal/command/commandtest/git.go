package commandtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"xidlab/internal/build"
	"xidlab/internal/test/testfile"
)

// ScratchModule is a module of somebody else's with two benchmarks, in a git
// repository with one commit. It becomes the working folder.
func ScratchModule(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(build.SourceDir(), "harness/gate/internal/experiment/testdata/scratch"))); err != nil {
		t.Fatal(err)
	}
	GitIn(t, dir, "init", "-q", "-b", "main")
	CommitAll(t, dir)
	t.Chdir(dir)
	return dir
}

func GitIn(t *testing.T, dir string, args ...string) {
	t.Helper()
	args = append([]string{"-C", dir, "-c", "user.name=x", "-c", "user.email=x@example.com", "-c", "commit.gpgsign=false"}, args...)
	if out, err := exec.CommandContext(t.Context(), "git", args...).CombinedOutput(); err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
}

func CommitAll(t *testing.T, dir string) {
	t.Helper()
	GitIn(t, dir, "add", "-A")
	GitIn(t, dir, "commit", "-q", "-m", "x")
}

// LeaveState writes the state of an interrupted gate of other sources, with seed 5.
func LeaveState(t *testing.T) {
	t.Helper()
	testfile.Write(t, ".git/xbench-gate/state.json", `{"schema": 1, "key": "another", "seed": 5, "benchmarks": [{}]}`)
}
