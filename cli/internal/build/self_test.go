package build

//ci:skip-package race

import (
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestRecordedVersion(t *testing.T) {
	const vcs = "build\tvcs.revision=0123456789abcdef\nbuild\tvcs.modified=true\n"
	for text, want := range map[string]string{
		"mod\txidlab\tv1.2.3\t\n":                                             "v1.2.3",
		"mod\txidlab\t(devel)\t\n" + vcs:                                      "0123456789ab+",
		"mod\txidlab\tv0.0.0\n=>\thost/x.git\tv0.2.0\th1:\n":                  "v0.2.0",
		"mod\txidlab\tv0.0.0\n=>\t../x\t(devel)\t\n" + vcs:                    "",
		"mod\tuser\tv9.0.0\t\ndep\txidlab\tv0.0.0\n=>\th/x\tv0.2.0\th1:\n":    "v0.2.0",
		"mod\tuser\tv9.0.0\t\ndep\txidlab\tv0.0.0\n=>\t..\t(devel)\t\n" + vcs: "",
	} {
		info, err := debug.ParseBuildInfo(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := recordedVersion(info); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestCommitIgnoresAnEnclosingRepository(t *testing.T) {
	if got := commitOf("."); got != "" {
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
		if got := commitOf(dir); got == "" || strings.HasSuffix(got, "+") != want {
			t.Errorf("after an edit of %s: version %q, want modified = %v", file, got, want)
		}
	}
}
