package checkout

//ci:skip-package race

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

func scratch(t *testing.T) (dir string) {
	t.Helper()
	_, dir = repotest.Files{"repo/a/data": "old", "repo/b/data": "old", "repo/.gitignore": "*.bin\nout\n"}.Committed(t)
	return dir
}

// checkOut clones HEAD.
func checkOut(t *testing.T, dir string) (*Base, error) {
	t.Helper()
	r, err := Find(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	base, err := r.CheckOut(t.Context(), dir, repotest.Git(t, dir, "rev-parse", "HEAD"), nil)
	if err == nil {
		t.Cleanup(func() {
			if err := base.Remove(); err != nil {
				t.Error(err)
			}
		})
	}
	return base, err
}

func mustCheckOut(t *testing.T, dir string) *Base {
	t.Helper()
	base, err := checkOut(t, dir)
	if err != nil {
		t.Fatal(err)
	}
	return base
}

// The base is a repository of its own with the user's history, whatever kind the user's is.
func TestOwnClone(t *testing.T) {
	testsize.Compiles(t)
	origin := scratch(t)
	repotest.Files{"a/data": "new"}.Write(t, origin)
	repotest.Commit(t, origin)
	repotest.Git(t, origin, "tag", "-a", "-m", "x", "v1")
	repotest.Git(t, origin, "config", "uploadpack.allowFilter", "true")
	for kind, commands := range map[string][]string{
		"plain":     {"clone $URL w"},
		"shallow":   {"clone --depth=1 $URL w"},
		"partial":   {"clone --filter=blob:none --sparse $URL w", "-C w sparse-checkout set a"},
		"split":     {"clone -c core.splitIndex=true $URL w"},
		"linked":    {"clone --bare $URL bare", "-C bare worktree add ../w main"},
		"submodule": {"init", "submodule add $URL w"},
	} {
		t.Run(kind, func(t *testing.T) {
			root := host.Resolved(t.TempDir())
			for _, command := range commands {
				repotest.Git(t, root, strings.Fields(strings.ReplaceAll(command, "$URL", "file://"+origin))...)
			}
			dir := filepath.Join(root, "w")
			trees, base := repotest.Git(t, dir, "worktree", "list"), mustCheckOut(t, dir)
			repotest.Git(t, base.Top, "config", "user.mark", "base")
			for command, want := range map[string]string{
				"rev-parse --show-toplevel": base.Top, "rev-parse --git-common-dir": ".git", "status --porcelain": "",
				"describe": "v1", "config remote.origin.url": "file://" + origin, "log --format=%H": repotest.Git(t, dir, "log", "--format=%H"),
			} {
				if got := repotest.Git(t, base.Top, strings.Fields(command)...); got != want {
					t.Errorf("git %s: %q, want %q", command, got, want)
				}
			}
			if got := testfile.Read(t, filepath.Join(base.Top, "a/data")); got != "new" {
				t.Errorf("the base has %q", got)
			}
			if repotest.Git(t, dir, "worktree", "list") != trees || strings.Contains(repotest.Git(t, dir, "config", "-l"), "user.mark") {
				t.Error("the user's repository has changed")
			}
		})
	}
}

func TestSite(t *testing.T) {
	dir := scratch(t)
	for _, temporary := range []string{t.TempDir(), dir, filepath.Join(dir, ".git"), filepath.Join(dir, "missing"), "."} {
		t.Setenv("TMPDIR", temporary)
		killed := mustCheckOut(t, dir)
		repotest.Files{"left/file": ""}.Write(t, killed.Top)
		if err := os.Chmod(filepath.Join(killed.Top, "left"), 0o500); err != nil {
			t.Fatal(err)
		}
		base := mustCheckOut(t, dir)
		if _, inside := host.Below(dir, base.Top); inside || filepath.Base(base.Top) != "repo" {
			t.Errorf("TMPDIR=%s: the base is at %s", temporary, base.Top)
		}
		if base.Top != killed.Top || host.Exists(filepath.Join(base.Top, "left")) {
			t.Errorf("TMPDIR=%s: the base at %s does not replace that of a killed run at %s", temporary, base.Top, killed.Top)
		}
	}
}

// A site's name can be short enough to be somebody else's.
func TestSiteSparesOtherFolders(t *testing.T) {
	parents, c := []string{t.TempDir()}, &Base{Repo: &Repo{GitDir: "/r/.git"}, Work: "/r"}
	if err := c.claimSite(parents); err != nil {
		t.Fatal(err)
	}
	theirs := filepath.Join(c.site, ownerFile)
	testfile.Write(t, theirs, "/other/.git")
	if err := errors.Join(c.claimSite(parents), c.Remove()); err != nil || !host.Exists(theirs) {
		t.Errorf("%v, or the folder of another gate is gone", err)
	}
	repotest.WantErrorLine(t, c.claimSite([]string{theirs}), "set TMPDIR")
}

func TestMirror(t *testing.T) {
	for work, want := range map[string]string{
		"/jobs/number/work/app/app": "/tmp/xxxxxxx/work/app/app", "/jobs/1/app": "/tmp/xx/app", "/src": "/tmp/xx/src",
	} {
		length, rest := mirror(filepath.FromSlash("/tmp"), filepath.FromSlash(work))
		if got := path.Join("/tmp", strings.Repeat("x", length), filepath.ToSlash(rest)); got != want {
			t.Errorf("%s: %s, want %s", work, got, want)
		}
	}
}

func TestEnviron(t *testing.T) {
	dir := scratch(t)
	repotest.Files{"c/data": "old", "d/data": "old"}.Write(t, dir)
	repotest.Commit(t, dir)
	repotest.Files{"out/x": "", "my out/x.bin": "", "c/x.bin": "", "d/x.bin": "", "d/data": "new", "e/x.bin": "", "e/y.bin": ""}.Write(t, dir)
	base := mustCheckOut(t, dir)
	repotest.Files{"e/x.bin": ""}.Write(t, base.Top)
	for _, c := range []struct {
		name, value, want, inSetup string // $W is the working tree, and $B the base
		noted                      bool
	}{
		{"TOP", "$W", "$B", "$B", false},
		{"XDG_DATA_DIRS", "$W/a:$W/b:/usr", "$B/a:$B/b:/usr", "$B/a:$B/b:/usr", false},
		{"CGO_LDFLAGS", "-L$W/a -Wl,-rpath,$W/later", "-L$B/a -Wl,-rpath,$W/later", "-L$B/a -Wl,-rpath,$B/later", false},
		{"OTHER", "$W-old:/mnt$W:$W/../repo", "$W-old:/mnt$W:$W/../repo", "$W-old:/mnt$W:$W/../repo", false},
		{"IGNORED", "$W/out", "$W/out", "$B/out", true},
		{"SPACES", "$W/my out", "$W/my out", "$B/my out", true},
		{"PARTLY_IGNORED", "$W/c", "$W/c", "$B/c", true},
		{"AND_CHANGED", "$W/d", "$B/d", "$B/d", false},
		{"AND_GENERATED", "$W/e", "$B/e", "$B/e", false},
		{"GOMODCACHE", "$W/a", "$W/a", "$W/a", false},
		{"PATH", "$W/e", "$B/e:$W/e", "$B/e:$W/e", true},
		{"PATH", "$W/later:/bin", "$B/later:$W/later:/bin", "$B/later:$W/later:/bin", false},
	} {
		expand := strings.NewReplacer("$W", dir, "$B", base.Top, ":", string(filepath.ListSeparator)).Replace
		t.Setenv(c.name, expand(c.value))
		noted, err := base.ShareIgnored(t.Context())
		if err != nil || slices.Contains(noted, c.name) != c.noted {
			t.Errorf("%s: noted %q, %v", c.name, noted, err)
		}
		if !slices.Contains(base.Environ(), c.name+"="+expand(c.want)) || !slices.Contains(base.SetupEnviron(), c.name+"="+expand(c.inSetup)) {
			t.Errorf("%+v: it has another value", c)
		}
	}
}

func TestWithCopies(t *testing.T) {
	dir := scratch(t)
	repotest.Files{"out/deep/x": "1", "a/y.bin": "2"}.Write(t, dir)
	base, got := mustCheckOut(t, dir), ""
	ignored, err := base.Ignored(t.Context())
	err = errors.Join(err, base.WithCopies(ignored, func() {
		got = testfile.Read(t, filepath.Join(base.Top, "out/deep/x")) + testfile.Read(t, filepath.Join(base.Top, "a/y.bin"))
		testfile.Write(t, filepath.Join(base.Top, "a/y.bin"), "overwritten")
	}))
	if err != nil || got != "12" || host.Exists(filepath.Join(base.Top, "out")) || testfile.Read(t, filepath.Join(dir, "a/y.bin")) != "2" {
		t.Errorf("read %q from %q: %v; or a copy is left, or the user's file has changed", got, ignored, err)
	}
	if err := os.Truncate(filepath.Join(dir, "a/y.bin"), 1<<30); err != nil {
		t.Fatal(err)
	}
	if err := base.WithCopies(ignored, func() { t.Error("it was tried") }); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a large file: %v", err)
	}
}

// TestBase: a branch is compared with the commit where it began, whatever has happened
// since to what it began from.
func TestBase(t *testing.T) {
	dir := scratch(t)
	began := repotest.Git(t, dir, "rev-parse", "HEAD")
	repotest.Git(t, dir, "checkout", "-q", "-b", "branch")
	testfile.Write(t, filepath.Join(dir, "branch.txt"), "")
	repotest.Commit(t, dir)
	repotest.Git(t, dir, "checkout", "-q", "main")
	testfile.Write(t, filepath.Join(dir, "main.txt"), "")
	repotest.Commit(t, dir)
	repotest.Git(t, dir, "checkout", "-q", "branch")
	r, err := Find(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := r.MergeBase(t.Context(), "main"); got != began || err != nil {
		t.Errorf("%s, %v; want %s", got, err, began)
	}
}

// TestOtherWorkingTrees: a working tree whose folder is not there now, as on another
// disk, is none of ours.
func TestOtherWorkingTrees(t *testing.T) {
	dir := scratch(t)
	other := filepath.Join(t.TempDir(), "other")
	repotest.Git(t, dir, "worktree", "add", "-q", other)
	if err := os.Rename(other, other+".away"); err != nil {
		t.Fatal(err)
	}
	base := mustCheckOut(t, dir).Top
	if err := os.Rename(other+".away", other); err != nil {
		t.Fatal(err)
	}
	repotest.Git(t, other, "status")
	list, err := git(t.Context(), dir, "worktree", "list")
	if err != nil || strings.Contains(list, base) {
		t.Errorf("%v; the base is left in %s", err, list)
	}
}

// TestIndexOfHook: in a hook git names the index of the commit that is being made.
// The base is not written into it.
func TestIndexOfHook(t *testing.T) {
	dir := scratch(t)
	index := filepath.Join(t.TempDir(), "index")
	t.Setenv("GIT_INDEX_FILE", index)
	testfile.Write(t, filepath.Join(dir, "new.txt"), "x")
	repotest.Git(t, dir, "add", "new.txt")
	before := testfile.Read(t, index)
	// It may name its folder too, which is no reason to take another top.
	t.Setenv("GIT_DIR", filepath.Join(dir, ".git"))
	os.Mkdir(filepath.Join(dir, "sub"), 0o777)
	if r, err := Find(t.Context(), filepath.Join(dir, "sub")); err != nil || r.at != "sub"+string(filepath.Separator) {
		t.Errorf("%+v, %v", r, err)
	}
	mustCheckOut(t, dir)
	if after, err := os.ReadFile(index); err != nil || string(after) != before {
		t.Errorf("%v: the index was changed", err)
	}
}

func TestCheckoutFailures(t *testing.T) {
	_, dir := repotest.Files{"repo/p_test.go": "package p\n", "repo/.gitattributes": "*.go filter=x\n"}.Committed(t)
	repotest.Files{".git/hooks/post-checkout": "#!/bin/sh\necho checking; echo licence expired; exit 1"}.Write(t, dir)
	_, err := checkOut(t, dir)
	repotest.WantErrorLine(t, err, "post-checkout hook failed: .*the log has its output; .*"+withoutHooks)
	repotest.WantPrinted(t, err, "checking\nlicence expired")
	for setting := range strings.FieldsSeq(withoutHooks) {
		name, value, _ := strings.Cut(setting, "=")
		t.Setenv(name, value)
	}
	mustCheckOut(t, dir)

	for key, value := range map[string]string{"required": "true", "clean": "cat", "smudge": "echo over quota >&2; false"} {
		repotest.Git(t, dir, "config", "filter.x."+key, value)
	}
	_, err = checkOut(t, dir)
	repotest.WantErrorLine(t, err, "^cannot check the base out: git worktree: .*the log has its output")
	repotest.WantPrinted(t, err, "over quota")
}
