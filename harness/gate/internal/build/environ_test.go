package build

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testsize"
)

func TestEnvironmentsDifferOnlyInTheirFolders(t *testing.T) {
	testsize.Compiles(t)
	root, dir := repotest.Files{
		"repo/go.mod": goModOf("m"), "repo/go.work": "go 1.20\nuse .\n", "repo/p_test.go": benchFile,
		"repo/include/x.h": "", "repo/scripts/x": "",
	}.Committed(t)
	repotest.Files{"goenv": "CGO_CFLAGS=-I" + filepath.Join(dir, "include") + "\n"}.Write(t, root)
	tools, scripts := filepath.Join(root, "tools"), filepath.Join(dir, "scripts")
	folders := []string{tools, tools, scripts, scripts, "", "", filepath.Join(dir, "absent"), os.Getenv("PATH")}
	for name, value := range map[string]string{
		"PATH": strings.Join(folders, string(filepath.ListSeparator)), "DATA": scripts,
		"GOENV": filepath.Join(root, "goenv"), "GOWORK": filepath.Join(dir, "go.work"), "GOFLAGS": "-tags=x",
		"GIT_INDEX_FILE": filepath.Join(dir, ".git", "index"), // as in a hook
	} {
		t.Setenv(name, value)
	}
	e := mustPairSides(t, options(t, dir))
	var env [2][]string
	for side, tree := range e.Trees {
		own := strings.NewReplacer(tree.scratch, "SCRATCH", e.Checkout.Top, "TOP", dir, "TOP")
		for _, variable := range tree.TestEnviron(tree.dir) {
			env[side] = append(env[side], own.Replace(variable))
			if side == Work && strings.Contains(variable, e.Checkout.Top) {
				t.Errorf("the working tree has %s", variable)
			}
		}
		if want := "DATA=" + filepath.Join(tree.dir, "scripts"); !slices.Contains(tree.TestEnviron(tree.dir), want) {
			t.Errorf("%s lacks %s", tree.Name, want)
		}
	}
	if !slices.Equal(env[Base], env[Work]) {
		only := func(side int) []string {
			return slices.DeleteFunc(slices.Clone(env[side]), func(v string) bool {
				return slices.Contains(env[1-side], v)
			})
		}
		t.Errorf("only the base has %q, and only the working tree has %q", only(Base), only(Work))
	}
}

func TestWorkingTreeKeepsADetachedRepository(t *testing.T) {
	testsize.Compiles(t)
	root, dir := repotest.Files{"repo/go.mod": goModOf("m"), "repo/p_test.go": benchFile}.Committed(t)
	gitDir := filepath.Join(root, "elsewhere")
	if err := os.Rename(filepath.Join(dir, ".git"), gitDir); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GIT_DIR", gitDir)
	t.Setenv("GIT_WORK_TREE", dir)
	for side, tree := range mustPairSides(t, options(t, dir)).Trees {
		if has := slices.Contains(tree.TestEnviron(tree.dir), "GIT_DIR="+gitDir); has != (side == Work) {
			t.Errorf("%s has GIT_DIR: %v", tree.Name, has)
		}
	}
}
