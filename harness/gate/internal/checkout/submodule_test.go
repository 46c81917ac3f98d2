package checkout

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

func TestSubmodules(t *testing.T) {
	testsize.Compiles(t)
	submodule := func(dir string, args ...string) {
		repotest.Git(t, dir, append([]string{"submodule", "-q"}, args...)...)
	}
	_, inner := repotest.Files{"repo/data": "old"}.Committed(t)
	_, outer := repotest.Files{"repo/README": ""}.Committed(t)
	submodule(outer, "add", inner, "inner")
	repotest.Commit(t, outer)
	root, dir := repotest.Files{"repo/p_test.go": "package p\n"}.Committed(t)
	submodule(dir, "add", "--name", "a.name", outer, "sub")
	submodule(dir, "update", "--init", "--recursive")
	repotest.Commit(t, dir)
	move := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	check := func(situation string) {
		t.Helper()
		state := func() string {
			var files strings.Builder
			if err := errors.Join(host.HashFolder(&files, filepath.Join(dir, "sub")), host.HashFolder(&files, filepath.Join(dir, ".git/modules"))); err != nil {
				t.Fatal(err)
			}
			return files.String() + testfile.Read(t, filepath.Join(dir, ".git/config"))
		}
		before := state()
		e := mustCheckOut(t, dir)
		if got, err := os.ReadFile(filepath.Join(e.Dir, "sub/inner/data")); string(got) != "old" {
			t.Errorf("%s: the base has %q, %v; notes: %q", situation, got, err, e.Omitted)
		}
		if err := e.Remove(); err != nil || host.Exists(e.Dir) || host.Exists(filepath.Join(dir, ".git/worktrees")) {
			t.Errorf("%s: the base is left behind: %v", situation, err)
		}
		if state() != before {
			t.Errorf("%s: the user's submodules or configuration changed", situation)
		}
	}
	testfile.Write(t, filepath.Join(dir, "sub/inner/data"), "new")
	repotest.Commit(t, filepath.Join(dir, "sub/inner"))
	move(outer, outer+".away")
	check("updated, without the remote")
	move(filepath.Join(dir, "sub"), filepath.Join(root, "sub"))
	check("removed")

	move(filepath.Join(dir, ".git/modules"), filepath.Join(root, "modules"))
	if notes := mustCheckOut(t, dir).Omitted; len(notes) != 1 || !strings.Contains(notes[0].Error(), "the base lacks its submodule sub") {
		t.Errorf("a submodule without a clone: %q", notes)
	}
	if err := os.Mkdir(filepath.Join(dir, "sub"), 0o777); err != nil {
		t.Fatal(err)
	}
	if e := mustCheckOut(t, dir); len(e.Omitted) > 0 {
		t.Errorf("a submodule that is not initialized: %q", e.Omitted)
	}

	repotest.Git(t, dir, "init", "-q", "sub")
	repotest.Git(t, dir, "init", "-q", "sub/inner")
	_, err := checkOut(t, dir)
	repotest.WantErrorLine(t, err, `submodule sub: git fetch: .*; fetch its commit \w{40}`)
	move(outer+".away", outer)
	check("only the remotes have the commits")
}

func TestRelativeSubmoduleURL(t *testing.T) {
	_, dir := repotest.Files{"repo/.gitmodules": "[submodule \"n\"]\npath = a b\nurl = ../../org/lib\n"}.Committed(t)
	for origin, want := range map[string]string{"https://x.test/me/app/": "https://x.test/org/lib", "git@x.test:me/app": "git@x.test:org/lib"} {
		repotest.Git(t, dir, "config", "remote.origin.url", origin)
		if name, url := declaredSubmodule(t.Context(), dir, "a b"); name != "n" || url != want {
			t.Errorf("origin %s: %s at %s, want n at %s", origin, name, url, want)
		}
	}
}
