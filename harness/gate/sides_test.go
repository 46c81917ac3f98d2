package gate

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/testfile"
	"xidlab/internal/testsize"
)

// A fileSet maps names to contents. $ROOT stands for the folder it is written to, and
// "-> target" makes a symbolic link.
type fileSet map[string]string

func (files fileSet) write(t *testing.T, root string) {
	t.Helper()
	for name, content := range files {
		file, content := filepath.Join(root, name), strings.ReplaceAll(content, "$ROOT", root)
		if target, ok := strings.CutPrefix(content, "-> "); !ok {
			testfile.Write(t, file, content)
		} else if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.Symlink(target, file)); err != nil {
			t.Fatal(err)
		}
	}
}

// committed writes the files below a new root, and commits its folder "repo".
func (files fileSet) committed(t *testing.T) (root, repo string) {
	t.Helper()
	root = resolved(t.TempDir())
	files.write(t, root)
	repo = filepath.Join(root, "repo")
	inGit(t, repo, "init", "-q", "-b", "main")
	commit(t, repo)
	return root, repo
}

func goModOf(name string) string { return "module x.test/" + name + "\ngo 1.20\n" }

// benchFile is a test file for packages that are listed and never built. It omits the
// import of testing, which go list would load.
const benchFile = "package p\nfunc BenchmarkX(b *testing.B) {}\n"

// pairSides does what Open does before it builds.
func pairSides(t *testing.T, o Options, patterns ...string) (e *Experiment, err error) {
	t.Helper()
	if len(patterns) > 0 {
		o.Targets = []Target{{Packages: patterns}}
	}
	e = &Experiment{Options: o}
	if o.Base == "" {
		e.trees[B], _, err = workingTree(t.Context(), o.Dir)
		e.trees[A] = e.trees[B]
	} else if err = e.openBase(t.Context()); e.unlock != nil {
		e.unlock()
	}
	if err != nil {
		return e, err
	}
	return e, e.findPackages(t.Context())
}

func mustPairSides(t *testing.T, o Options, patterns ...string) *Experiment {
	t.Helper()
	e, err := pairSides(t, o, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// checkedOutSides only checks the base out.
func checkedOutSides(t *testing.T, dir string) *Experiment {
	t.Helper()
	e := &Experiment{Options: options(dir)}
	if err := e.openBase(t.Context()); err != nil {
		t.Fatal(err)
	}
	e.unlock()
	return e
}

func wantErrorLine(t *testing.T, err error, pattern string) {
	t.Helper()
	if err == nil || strings.Contains(err.Error(), "\n") || !regexp.MustCompile(pattern).MatchString(err.Error()) {
		t.Errorf("got %v; want one line with %s", err, pattern)
	}
}

func wantNoted(t *testing.T, e *Experiment, text string) {
	t.Helper()
	if !strings.Contains(strings.Join(e.Notes, "\n"), text) {
		t.Errorf("notes %q lack %q", e.Notes, text)
	}
}

// wantPairs compares the pairs with a list of "base=work".
func wantPairs(t *testing.T, e *Experiment, want ...string) {
	t.Helper()
	var got []string
	for _, p := range e.packages {
		got = append(got, strings.ReplaceAll(p.sides[A].path+"="+p.sides[B].path, "x.test/", ""))
	}
	if !slices.Equal(got, want) {
		t.Errorf("pairs %q, want %q", got, want)
	}
}

func TestDeclaredAndBrokenPackages(t *testing.T) {
	testsize.Compiles(t)
	_, dir := fileSet{
		"repo/go.mod":            goModOf("m"),
		"repo/.gitignore":        "gen\n",
		"repo/gen/gen.go":        "package gen\n",
		"repo/a/a_test.go":       benchFile + "func Benchmarking() {}\nfunc (T) BenchmarkMethod() {}\n/*\nfunc BenchmarkOld() {}\n*/\n",
		"repo/a/x_test.go":       "package p_test\nfunc Benchmark(b *testing.B) {}\n",
		"repo/a/off_test.go":     "//go:build off\n\npackage p\nfunc BenchmarkOff(b *testing.B) {}\n",
		"repo/b/b_test.go":       "package p\nfunc f() {\nfunc BenchmarkX(b *testing.B) {}\n",
		"repo/c/c_test.go":       "packag p\n",
		"repo/d/d.go":            "package p\nimport _ \"x.test/m/gen\"\n",
		"repo/d/d_test.go":       benchFile,
		"repo/e/e_test.go":       "package p\n",
		"repo/nested/go.mod":     goModOf("nested"),
		"repo/nested/n_test.go":  benchFile,
		"repo/nobench/go.mod":    goModOf("nobench"),
		"repo/nobench/n_test.go": "package p\n",
	}.committed(t)
	e := mustPairSides(t, options(dir))
	var got []string
	for _, p := range e.packages {
		got = append(got, fmt.Sprint(p.sides[A].benchmarks, p.sides[A].broken != nil, p.sides[B].broken != nil))
	}
	want := []string{"[BenchmarkX Benchmark] false false", "[BenchmarkX] true true", "[] true true", "[BenchmarkX] true false", "[] false false"}
	if !slices.Equal(got, want) {
		t.Fatalf("benchmarks and broken sides: %q, want %q", got, want)
	}
	wantErrorLine(t, e.packages[1].sides[B].broken, `^the working tree does not build: .*b_test.go:3`)
	wantErrorLine(t, e.packages[3].sides[A].broken, `^the base \w+ does not build: .*x.test/m/gen.*-setup`)
	wantNoted(t, e, "run the gate in nested too")
	for _, typo := range []string{"./typo", "x.test/m/typo", "-x"} {
		_, err := pairSides(t, options(dir), "./e", typo)
		wantErrorLine(t, err, typo)
	}
}

func TestRenamedModule(t *testing.T) {
	testsize.Compiles(t)
	root, dir := fileSet{"repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n", "repo/old/p_test.go": "package p\n"}.committed(t)
	inGit(t, dir, "mv", "old", "new")
	fileSet{"repo/go.mod": goModOf("m/v2"), "repo/old/README": ""}.write(t, root)
	for _, patterns := range [][]string{{dir + "/..."}, {"x.test/m/v2/..."}, {"./old", "x.test/m/new", "x.test/m/v2/p"}} {
		wantPairs(t, mustPairSides(t, options(dir), patterns...), "=m/v2/new", "m/p=m/v2/p", "m/old=")
	}
	fileSet{"repo/go.mod": goModOf("org/n")}.write(t, root)
	wantPairs(t, mustPairSides(t, options(dir), "x.test/org/..."), "=org/n/new", "m/p=org/n/p")
}

func TestBaseWithoutPackages(t *testing.T) {
	testsize.Compiles(t)
	for _, base := range []fileSet{
		{"repo/README": ""},
		{"repo/p/README": ""},
		{"repo/p/README": "", "repo/go.mod": goModOf("m")},
		{"repo/p/README": "", "repo/q/go.mod": goModOf("q"), "repo/go.work": "go 1.20\nuse ./q\n"},
	} {
		root, dir := base.committed(t)
		fileSet{"repo/go.work": "go 1.20\nuse .\n", "repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n"}.write(t, root)
		wantPairs(t, mustPairSides(t, options(filepath.Join(dir, "p")), ".", "./...", "x.test/m/p"), "=m/p")
	}
}

// TestRelocation: however the module refers to a library, the base takes its own copy,
// or the shared one if the library is outside the repository.
func TestRelocation(t *testing.T) {
	testsize.Compiles(t)
	const own, shared = "repo/.git/xbench-gate/base/lib/lib.go", "shared lib/lib.go"
	replace := func(path string) string {
		return goModOf("m") + "require x.test/lib v0.0.0\nreplace x.test/lib => " + path + "\n"
	}
	for _, c := range []struct {
		name, flags, want string
		files             fileSet
	}{
		{"absolute", "", own, fileSet{"repo/go.mod": replace("$ROOT/repo/lib")}},
		{"leaves and returns", "", own, fileSet{"repo/go.mod": replace("../repo/lib")}},
		{"outer link", "", own, fileSet{"repo/go.mod": replace("$ROOT/link"), "link": "-> repo/lib"}},
		{"committed link", "", own, fileSet{"repo/go.mod": replace("./link"), "repo/link": "-> $ROOT/repo/lib"}},
		{"linked go.mod", "", own, fileSet{"repo/go.mod": "-> ../real.mod", "real.mod": replace("$ROOT/repo/lib")}},
		{"outside", "", shared, fileSet{"repo/go.mod": replace(`"../shared lib"`)}},
		{"workspace use", "", own, fileSet{"repo/go.mod": goModOf("m"), "repo/go.work": "go 1.20\nuse (\n$ROOT/repo\n$ROOT/repo/lib\n)\n"}},
		{"workspace replace", "", own, fileSet{"repo/go.work": "go 1.20\nuse .\nreplace x.test/lib => $ROOT/repo/lib\n"}},
		{"modfile", "-modfile=$ROOT/repo/ci/alt.mod", own, fileSet{"repo/ci/alt.mod": replace("../repo/lib")}},
		{"outer modfile", "-modfile=../alt.mod", own, fileSet{"alt.mod": replace("$ROOT/repo/lib")}},
		{"overlay", "-overlay=../o.json", "repo/.git/xbench-gate/base/alt", fileSet{
			"repo/go.mod": replace("./lib"), "repo/alt": "package lib\n",
			"o.json": `{"Replace": {"$ROOT/repo/lib/lib.go": "$ROOT/repo/alt"}}`,
		}},
		{"vendor", "", "repo/.git/xbench-gate/base/vendor/x.test/lib/lib.go", fileSet{
			"repo/vendor/x.test/lib/lib.go": "package lib\n",
			"repo/vendor/modules.txt":       "# x.test/lib v0.0.0 => ../none\n## explicit; go 1.20\nx.test/lib\n# x.test/lib => ../none\n",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := fileSet{
				"repo/go.mod": replace("../none"), "repo/p.go": "package p\nimport _ \"x.test/lib\"\n", "repo/p_test.go": "package p\n",
				"repo/lib/go.mod": goModOf("lib"), "repo/lib/lib.go": "package lib\n",
				"shared lib/go.mod": goModOf("lib"), shared: "package lib\n",
			}
			maps.Copy(files, c.files)
			root, dir := files.committed(t)
			t.Setenv("GOFLAGS", strings.ReplaceAll(c.flags, "$ROOT", root))
			e := checkedOutSides(t, dir)
			if ok, err := e.setUpBase(t.Context()); !ok || err != nil {
				t.Fatalf("the base has a module: %v, %v", ok, err)
			}
			base := e.trees[A]
			lib, err := base.goTool(t.Context(), "list", "-f={{.Dir}}", "x.test/lib")
			if got := resolved(base.source(lib, "lib.go")); err != nil || got != filepath.Join(root, c.want) {
				t.Errorf("the base compiles %s (%v), want %s", got, err, c.want)
			}
			for name, content := range files {
				if !strings.HasPrefix(content, "-> ") && testfile.Read(t, filepath.Join(root, name)) != strings.ReplaceAll(content, "$ROOT", root) {
					t.Errorf("the user's %s was changed", name)
				}
			}
		})
	}
}

func TestSourcesOutsideTheBase(t *testing.T) {
	testsize.Compiles(t)
	root, dir := fileSet{
		"repo/go.mod":      goModOf("m") + "require x.test/lib v0.0.0\nreplace x.test/lib => ../lib\n",
		"repo/a/a_test.go": benchFile, "repo/a/x_test.go": "package p_test\nimport _ \"x.test/lib/back\"\n",
		"repo/b/b_test.go": benchFile, "repo/b/b.go": "package p\nimport _ \"x.test/lib\"\n",
		"repo/back/back.go": "package back\n",
		"lib/go.mod":        goModOf("lib"), "lib/lib.go": "package lib\nimport _ \"runtime\" // no Caller\n",
		"lib/back/back.go": "-> $ROOT/repo/back/back.go",
	}.committed(t)
	e := mustPairSides(t, options(dir))
	wantErrorLine(t, e.packages[0].sides[A].broken, "would be built from the working tree's back/back.go")
	if b := e.packages[1].sides[A]; b.broken != nil || b.needsPaths {
		t.Errorf("an ordinary package: %+v", b)
	}
	wantNoted(t, e, filepath.Join(root, "lib")+" is outside the repository")
}

// TestBuiltSides runs both binaries of a module that needs tags, linker flags, generated
// code and source paths, and that the working tree renames.
func TestBuiltSides(t *testing.T) {
	testsize.Compiles(t)
	const requires = "require x.test/lib v0.0.0\nreplace x.test/lib => $ROOT/repo/lib\n"
	root, dir := fileSet{
		"goenv":           `GOFLAGS=-tags=one -ldflags=-X=x.test/m/v2.linked=overridden "--ldflags=x.test/m/v2/...=-X 'x.test/m/v2.linked=a b'" -ldflags=other=-X=x.test/m/v2.linked=other` + "\n",
		"repo/go.mod":     goModOf("m") + requires,
		"repo/.gitignore": "ignored\ngen.go\n", "repo/ignored": "copied", "repo/data": "old",
		"repo/lib/go.mod": goModOf("lib"), "repo/lib/version.go": "package lib\nconst Version = 1\n",
		"repo/lib/lib.go": `package lib
import ("os"; "path/filepath"; rt "runtime")
func Read(name string) string {
	_, file, _, _ := rt.Caller(1)
	data, _ := os.ReadFile(filepath.Join(filepath.Dir(file), name))
	return string(data)
}`,
		"repo/p_test.go": `//go:build one && two

package p
import ("runtime"; "testing"; "x.test/lib")
var _, file, _, _ = runtime.Caller(0)
var linked string
func BenchmarkX(b *testing.B) {}
func TestMain(*testing.M) { println(len(file), side, lib.Version, lib.Read("data"), lib.Read("ignored"), linked) }`,
	}.committed(t)
	fileSet{"repo/go.mod": goModOf("m/v2") + requires, "repo/data": "new", "repo/lib/version.go": "package lib\nconst Version = 2\n"}.write(t, root)
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOENV", filepath.Join(root, "goenv"))
	o := options(dir)
	o.Tags = "two"
	o.Setup = `echo "package p; const side = \"$XBENCH_SIDE\"" >gen.go; [ $XBENCH_SIDE = work ] || cp "$XBENCH_WORKTREE/ignored" .`
	e := mustPairSides(t, o)
	for side, want := range []string{A: "base 1 old copied a b\n", B: "work 2 new copied a b\n"} {
		want = fmt.Sprint(len(filepath.Join(dir, "p_test.go")), " ", want)
		binary := filepath.Join(t.TempDir(), "test")
		if err := e.trees[side].build(t.Context(), e.packages[0].sides[side], 1, binary); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), binary).CombinedOutput(); err != nil || string(out) != want {
			t.Errorf("%q, %v; want %q", out, err, want)
		}
	}
	link := filepath.Dir(e.trees[A].checkout.alias)
	if err := e.Close(true); err != nil || exists(link) {
		t.Errorf("%v; is %s left?", err, link)
	}
	e.trees[A].checkout.work = "/src" // too short for an alias
	e.applyFacts(&e.packages[0], sourceFacts{readsPaths: true})
	wantNoted(t, e, "GOFLAGS=-trimpath")
}

func TestWorkloadsNeedNoPaths(t *testing.T) {
	if pkg := mustPairSides(t, Options{Dir: "workloads"}, ".").packages[0].sides[A]; pkg.needsPaths || len(pkg.benchmarks) == 0 {
		t.Errorf("%+v; want benchmarks that are built with -trimpath", pkg)
	}
}

func TestSetupCommand(t *testing.T) {
	_, dir := fileSet{"repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n"}.committed(t)
	o := options(filepath.Join(dir, "p"))
	o.Setup = `[ $XBENCH_SIDE = work ] || { echo generating >&2; echo no schema >&2; echo done; exit 3; }`
	_, err := pairSides(t, o)
	wantErrorLine(t, err, `^-setup failed in the base \w+ \(exit status 3\): no schema$`)

	o.Base, o.Setup = "", `echo "$XBENCH_SIDE $XBENCH_WORKTREE" >>log`
	mustPairSides(t, o)
	if got := testfile.Read(t, filepath.Join(o.Dir, "log")); got != "work "+dir+"\n" {
		t.Errorf("a self-test ran %q", got)
	}
}

func writeScript(t *testing.T, file, body string) {
	t.Helper()
	testfile.Write(t, file, "#!/bin/sh\n"+body+"\n")
	if err := os.Chmod(file, 0o777); err != nil {
		t.Fatal(err)
	}
}

func TestOldToolchain(t *testing.T) {
	root, dir := fileSet{"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n"}.committed(t)
	installed, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", root+string(filepath.ListSeparator)+os.Getenv("PATH"))
	writeScript(t, filepath.Join(root, "go"), `case "$*" in
*-randlayout*) echo 'flag provided but not defined: -randlayout' >&2; exit 2;;
test*) exit;;
esac
exec '`+installed+`' "$@"`)
	e := mustPairSides(t, options(dir))
	wantNoted(t, e, "has no -randlayout")
	for side, tree := range e.trees {
		if err := tree.build(t.Context(), e.packages[0].sides[side], 1, os.DevNull); err != nil {
			t.Error(err)
		}
	}
	writeScript(t, filepath.Join(root, "go"), `echo '{"GOVERSION": "go1.19.13"}'`)
	_, _, err = workingTree(t.Context(), dir)
	wantErrorLine(t, err, "go1.19.13 is too old.*Go 1.20 or later")
}

func TestCheckoutFailures(t *testing.T) {
	_, dir := fileSet{"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n", "repo/.gitattributes": "*.go filter=x\n"}.committed(t)
	writeScript(t, filepath.Join(dir, ".git/hooks/post-checkout"), "echo checking; echo licence expired; exit 1")
	_, err := pairSides(t, options(dir))
	wantErrorLine(t, err, "post-checkout hook failed: .*licence expired; .*"+withoutHooks)
	for setting := range strings.FieldsSeq(withoutHooks) {
		name, value, _ := strings.Cut(setting, "=")
		t.Setenv(name, value)
	}
	checkedOutSides(t, dir)

	for key, value := range map[string]string{"required": "true", "clean": "cat", "smudge": "echo over quota >&2; false"} {
		inGit(t, dir, "config", "filter.x."+key, value)
	}
	_, err = pairSides(t, options(dir))
	wantErrorLine(t, err, "^cannot check the base out: git worktree: over quota")
}

func TestSubmodules(t *testing.T) {
	testsize.Compiles(t)
	submodule := func(dir string, args ...string) {
		inGit(t, dir, append([]string{"-c", "protocol.file.allow=always", "submodule", "-q"}, args...)...)
	}
	_, inner := fileSet{"repo/data": "old"}.committed(t)
	_, outer := fileSet{"repo/README": ""}.committed(t)
	submodule(outer, "add", inner, "inner")
	commit(t, outer)
	root, dir := fileSet{"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n"}.committed(t)
	submodule(dir, "add", "--name", "a.name", outer, "sub")
	submodule(dir, "update", "--init", "--recursive")
	commit(t, dir)
	move := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	check := func(situation string) {
		t.Helper()
		state := func() string {
			var files strings.Builder
			if err := errors.Join(hashFolder(&files, filepath.Join(dir, "sub")), hashFolder(&files, filepath.Join(dir, ".git/modules"))); err != nil {
				t.Fatal(err)
			}
			return files.String() + testfile.Read(t, filepath.Join(dir, ".git/config"))
		}
		before := state()
		e := checkedOutSides(t, dir)
		if got, err := os.ReadFile(filepath.Join(e.trees[A].dir, "sub/inner/data")); string(got) != "old" {
			t.Errorf("%s: the base has %q, %v; notes: %q", situation, got, err, e.Notes)
		}
		if err := e.Close(false); err != nil || exists(e.trees[A].dir) || exists(filepath.Join(dir, ".git/worktrees")) {
			t.Errorf("%s: the base is left behind: %v", situation, err)
		}
		if state() != before {
			t.Errorf("%s: the user's submodules or configuration changed", situation)
		}
	}
	testfile.Write(t, filepath.Join(dir, "sub/inner/data"), "new")
	commit(t, filepath.Join(dir, "sub/inner"))
	move(outer, outer+".away")
	check("updated, without the remote")
	move(filepath.Join(dir, "sub"), filepath.Join(root, "sub"))
	check("removed")

	move(filepath.Join(dir, ".git/modules"), filepath.Join(root, "modules"))
	wantNoted(t, checkedOutSides(t, dir), "the base lacks its submodule sub")
	if err := os.Mkdir(filepath.Join(dir, "sub"), 0o777); err != nil {
		t.Fatal(err)
	}
	if e := checkedOutSides(t, dir); len(e.Notes) > 0 {
		t.Errorf("a submodule that is not initialized: %q", e.Notes)
	}

	inGit(t, dir, "init", "-q", "sub")
	inGit(t, dir, "init", "-q", "sub/inner")
	_, err := pairSides(t, options(dir))
	wantErrorLine(t, err, `submodule sub: git fetch: .*; fetch its commit \w{40}`)
	move(outer+".away", outer)
	check("only the remotes have the commits")
}

func TestRelativeSubmoduleURL(t *testing.T) {
	_, dir := fileSet{"repo/.gitmodules": "[submodule \"n\"]\npath = a b\nurl = ../../org/lib\n"}.committed(t)
	for origin, want := range map[string]string{"https://x.test/me/app/": "https://x.test/org/lib", "git@x.test:me/app": "git@x.test:org/lib"} {
		inGit(t, dir, "config", "remote.origin.url", origin)
		if name, url := declaredSubmodule(t.Context(), dir, "a b"); name != "n" || url != want {
			t.Errorf("origin %s: %s at %s, want n at %s", origin, name, url, want)
		}
	}
}
