// Package repotest makes git repositories for the tests of the gate.
package repotest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/build"
	"xidlab/internal/foreign"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
)

// Files maps names to contents. $ROOT stands for the folder that they are written to. A content
// "-> target" makes a symbolic link, and one that starts with "#!" an executable.
type Files map[string]string

// Write writes the files below root.
func (files Files) Write(t *testing.T, root string) {
	t.Helper()
	for name, content := range files {
		file, content := filepath.Join(root, name), strings.ReplaceAll(content, "$ROOT", root)
		var err error
		if target, ok := strings.CutPrefix(content, "-> "); ok {
			err = errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.Symlink(target, file))
		} else if testfile.Write(t, file, content); strings.HasPrefix(content, "#!") {
			err = os.Chmod(file, 0o777)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Committed writes the files below a new root, and commits its folder "repo".
func (files Files) Committed(t *testing.T) (root, repo string) {
	t.Helper()
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	files.Write(t, root)
	repo = filepath.Join(root, "repo")
	Git(t, repo, "init", "-q", "-b", "main")
	Commit(t, repo)
	return root, repo
}

// Git runs git in the folder, and returns its output without the last newline.
func Git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	args = append([]string{"-C", dir, "-c", "user.name=x", "-c", "user.email=x@example.com", "-c", "commit.gpgsign=false", "-c", "protocol.file.allow=always"}, args...)
	out, err := exec.CommandContext(t.Context(), "git", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return strings.TrimSuffix(string(out), "\n")
}

// Commit commits all files.
func Commit(t *testing.T, dir string) {
	t.Helper()
	Git(t, dir, "add", "-A")
	Git(t, dir, "commit", "-q", "-m", "x")
}

// WantErrorLine checks that the error is one line that matches the pattern.
func WantErrorLine(t *testing.T, err error, pattern string) {
	t.Helper()
	if err == nil || strings.Contains(err.Error(), "\n") || !regexp.MustCompile(pattern).MatchString(err.Error()) {
		t.Errorf("got %v; want one line with %s", err, pattern)
	}
}

// WantPrinted checks that a program's text which matches the pattern goes with the error, and is not in its message.
func WantPrinted(t *testing.T, err error, pattern string) {
	t.Helper()
	printed := regexp.MustCompile(pattern)
	if !foreign.Of(err).Matches(printed) || printed.MatchString(err.Error()) {
		t.Errorf("got %v; want %s only in the log, which has %q", err, pattern, testtext.Revealed(foreign.Of(err)))
	}
}

// Scratch returns a repository with one commit, whose module has two benchmarks that report fixed times.
func Scratch(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(build.SourceDir(), "internal/test/repotest/testdata/scratch"))); err != nil {
		t.Fatal(err)
	}
	Git(t, dir, "init", "-q", "-b", "main")
	Commit(t, dir)
	return dir
}

// Edit replaces a text that stands once in the file.
func Edit(t *testing.T, file, old, new string) {
	t.Helper()
	data := testfile.Read(t, file)
	if strings.Count(data, old) != 1 {
		t.Fatalf("%q does not stand once in %s", old, file)
	}
	testfile.Write(t, file, strings.Replace(data, old, new, 1))
}
