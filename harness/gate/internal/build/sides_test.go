package build

//ci:skip-package race

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

func goModOf(name string) string { return "module x.test/" + name + "\ngo 1.20\n" }

// benchFile is a test file for packages that are listed and never built. It omits the
// import of testing, which go list would load.
const benchFile = "package p\nfunc BenchmarkX(b *testing.B) {}\n"

// prepared is the result of Prepare, with its notes.
type prepared struct {
	*Sides
	notes []string
}

// options compares the packages below dir with HEAD.
func options(t *testing.T, dir string) Config {
	t.Helper()
	repo, err := checkout.Find(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	base, err := repo.CheckOut(t.Context(), dir, repotest.Git(t, dir, "rev-parse", "HEAD"), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := base.Remove(); err != nil {
			t.Error(err)
		}
	})
	return Config{Dir: dir, Checkout: base, Scratch: base.Scratch, Patterns: []string{"./..."},
		Log: foreign.NewLog(t.Output())}
}

func pairSides(t *testing.T, cfg Config, patterns ...string) (e *prepared, err error) {
	t.Helper()
	if len(patterns) > 0 {
		cfg.Patterns = patterns
	}
	e = &prepared{}
	cfg.Note = func(text string) { e.notes = append(e.notes, text) }
	e.Sides, err = Prepare(t.Context(), cfg)
	t.Cleanup(e.Close)
	return e, err
}

func mustPairSides(t *testing.T, cfg Config, patterns ...string) *prepared {
	t.Helper()
	e, err := pairSides(t, cfg, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func wantNoted(t *testing.T, e *prepared, text string) {
	t.Helper()
	if !strings.Contains(strings.Join(e.notes, "\n"), text) {
		t.Errorf("notes %q lack %q", e.notes, text)
	}
}

// wantPairs compares the pairs with a list of "base=work".
func wantPairs(t *testing.T, e *prepared, want ...string) {
	t.Helper()
	var got []string
	for _, p := range e.Pairs {
		got = append(got, strings.ReplaceAll(p.Sides[Base].Path+"="+p.Sides[Work].Path, "x.test/", ""))
	}
	if !slices.Equal(got, want) {
		t.Errorf("pairs %q, want %q", got, want)
	}
}

func TestDeclaredAndBrokenPackages(t *testing.T) {
	testsize.Compiles(t)
	_, dir := repotest.Files{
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
	}.Committed(t)
	e := mustPairSides(t, options(t, dir))
	var got []string
	for _, p := range e.Pairs {
		got = append(got, fmt.Sprint(p.Sides[Base].Benchmarks, p.Sides[Base].Broken != nil, p.Sides[Work].Broken != nil))
	}
	want := []string{"[BenchmarkX Benchmark] false false", "[BenchmarkX] true true", "[] true true", "[BenchmarkX] true false", "[] false false"}
	if !slices.Equal(got, want) {
		t.Fatalf("benchmarks and broken sides: %q, want %q", got, want)
	}
	repotest.WantErrorLine(t, e.Pairs[1].Sides[Work].Broken, `^the working tree does not build: the log has`)
	repotest.WantPrinted(t, e.Pairs[1].Sides[Work].Broken, `b_test.go:3`)
	repotest.WantErrorLine(t, e.Pairs[3].Sides[Base].Broken, `^the base \w+ does not build: .*-setup`)
	repotest.WantPrinted(t, e.Pairs[3].Sides[Base].Broken, `x.test/m/gen`)
	wantNoted(t, e, "run the gate in nested too")
	_, err := pairSides(t, options(t, dir), "./e", "./typo")
	repotest.WantErrorLine(t, err, "./typo")
	for _, typo := range []string{"x.test/m/typo", "-x"} {
		_, err := pairSides(t, options(t, dir), "./e", typo)
		repotest.WantPrinted(t, err, typo)
	}
}

func TestRenamedModule(t *testing.T) {
	testsize.Compiles(t)
	root, dir := repotest.Files{"repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n", "repo/old/p_test.go": "package p\n"}.Committed(t)
	repotest.Git(t, dir, "mv", "old", "new")
	repotest.Files{"repo/go.mod": goModOf("m/v2"), "repo/old/README": ""}.Write(t, root)
	for _, patterns := range [][]string{{dir + "/..."}, {"x.test/m/v2/..."}, {"./old", "x.test/m/new", "x.test/m/v2/p"}} {
		wantPairs(t, mustPairSides(t, options(t, dir), patterns...), "=m/v2/new", "m/p=m/v2/p", "m/old=")
	}
	repotest.Files{"repo/go.mod": goModOf("org/n")}.Write(t, root)
	wantPairs(t, mustPairSides(t, options(t, dir), "x.test/org/..."), "=org/n/new", "m/p=org/n/p")
}

func TestBaseWithoutPackages(t *testing.T) {
	testsize.Compiles(t)
	for _, base := range []repotest.Files{
		{"repo/README": ""},
		{"repo/p/README": ""},
		{"repo/p/README": "", "repo/go.mod": goModOf("m")},
		{"repo/p/README": "", "repo/q/go.mod": goModOf("q"), "repo/go.work": "go 1.20\nuse ./q\n"},
	} {
		root, dir := base.Committed(t)
		repotest.Files{"repo/go.work": "go 1.20\nuse .\n", "repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n"}.Write(t, root)
		wantPairs(t, mustPairSides(t, options(t, filepath.Join(dir, "p")), ".", "./...", "x.test/m/p"), "=m/p")
	}
}

// TestRelocation: however the module refers to a library, the base takes its own copy,
// or the shared one if the library is outside the repository.
func TestRelocation(t *testing.T) {
	testsize.Compiles(t)
	const own, shared = "base/lib/lib.go", "outer lib/lib.go"
	replace := func(path string) string {
		return goModOf("m") + "require x.test/lib v0.0.0\nreplace x.test/lib => " + path + "\n"
	}
	for _, c := range []struct {
		name, flags, want string
		files             repotest.Files
	}{
		{"absolute", "", own, repotest.Files{"repo/go.mod": replace("$ROOT/repo/lib")}},
		{"leaves and returns", "", own, repotest.Files{"repo/go.mod": replace("../repo/lib")}},
		{"outer link", "", own, repotest.Files{"repo/go.mod": replace("$ROOT/link"), "link": "-> repo/lib"}},
		{"committed link", "", own, repotest.Files{"repo/go.mod": replace("./link"), "repo/link": "-> $ROOT/repo/lib"}},
		{"linked go.mod", "", own, repotest.Files{"repo/go.mod": "-> ../real.mod", "real.mod": replace("$ROOT/repo/lib")}},
		{"outside", "", shared, repotest.Files{"repo/go.mod": replace(`"../outer lib"`)}},
		{"workspace use", "", own, repotest.Files{"repo/go.mod": goModOf("m"), "repo/go.work": "go 1.20\nuse (\n$ROOT/repo\n$ROOT/repo/lib\n)\n"}},
		{"workspace replace", "", own, repotest.Files{"repo/go.work": "go 1.20\nuse .\nreplace x.test/lib => $ROOT/repo/lib\n"}},
		{"modfile", "-modfile=$ROOT/repo/ci/alt.mod", own, repotest.Files{"repo/ci/alt.mod": replace("../repo/lib")}},
		{"outer modfile", "-modfile=../alt.mod", own, repotest.Files{"alt.mod": replace("$ROOT/repo/lib")}},
		{"overlay", "-overlay=../o.json", "base/alt", repotest.Files{
			"repo/go.mod": replace("./lib"), "repo/alt": "package lib\n",
			"o.json": `{"Replace": {"$ROOT/repo/lib/lib.go": "$ROOT/repo/alt"}}`,
		}},
		{"vendor", "", "base/vendor/x.test/lib/lib.go", repotest.Files{
			"repo/vendor/x.test/lib/lib.go": "package lib\n",
			"repo/vendor/modules.txt":       "# x.test/lib v0.0.0 => ../none\n## explicit; go 1.20\nx.test/lib\n# x.test/lib => ../none\n",
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := repotest.Files{
				"repo/go.mod": replace("../none"), "repo/p.go": "package p\nimport _ \"x.test/lib\"\n", "repo/p_test.go": "package p\n",
				"repo/lib/go.mod": goModOf("lib"), "repo/lib/lib.go": "package lib\n",
				"outer lib/go.mod": goModOf("lib"), shared: "package lib\n",
			}
			maps.Copy(files, c.files)
			root, dir := files.Committed(t)
			t.Setenv("GOFLAGS", strings.ReplaceAll(c.flags, "$ROOT", root))
			base, want := mustPairSides(t, options(t, dir), ".").Trees[Base], filepath.Join(root, c.want)
			if name, own := strings.CutPrefix(c.want, "base/"); own {
				want = filepath.Join(base.top, name)
			}
			lib, err := base.goTool(t.Context(), "list", "-f={{.Dir}}", "x.test/lib")
			if got := host.Resolved(base.source(lib, "lib.go")); err != nil || got != want {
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
	root, dir := repotest.Files{
		"repo/go.mod":      goModOf("m") + "require x.test/lib v0.0.0\nreplace x.test/lib => ../lib\n",
		"repo/a/a_test.go": benchFile, "repo/a/x_test.go": "package p_test\nimport _ \"x.test/lib/back\"\n",
		"repo/b/b_test.go": benchFile, "repo/b/b.go": "package p\nimport _ \"x.test/lib\"\n",
		"repo/back/back.go": "package back\n",
		"lib/go.mod":        goModOf("lib"), "lib/lib.go": "package lib\nimport _ \"runtime\" // no Caller\n",
		"lib/back/back.go": "-> $ROOT/repo/back/back.go",
	}.Committed(t)
	e := mustPairSides(t, options(t, dir))
	repotest.WantErrorLine(t, e.Pairs[0].Sides[Base].Broken, "would be built from the working tree's back/back.go")
	if b := e.Pairs[1].Sides[Base]; b.Broken != nil || b.needsPaths {
		t.Errorf("an ordinary package: %+v", b)
	}
	wantNoted(t, e, filepath.Join(root, "lib")+" is outside the repository")
}

// TestBuiltSides runs both binaries of a module that needs tags, linker flags, generated
// code and source paths, and that the working tree renames.
func TestBuiltSides(t *testing.T) {
	testsize.Compiles(t)
	const requires = "require x.test/lib v0.0.0\nreplace x.test/lib => $ROOT/repo/lib\n"
	root, dir := repotest.Files{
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
	}.Committed(t)
	repotest.Files{"repo/go.mod": goModOf("m/v2") + requires, "repo/data": "new", "repo/lib/version.go": "package lib\nconst Version = 2\n"}.Write(t, root)
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOENV", filepath.Join(root, "goenv"))
	o := options(t, dir)
	o.Tags = "two"
	o.Setup = `echo "package p; const side = \"$XBENCH_SIDE\"" >gen.go; [ $XBENCH_SIDE = work ] || cp "$XBENCH_WORKTREE/ignored" .`
	e := mustPairSides(t, o)
	for side, want := range []string{Base: "base 1 old copied a b\n", Work: "work 2 new copied a b\n"} {
		want = fmt.Sprint(len(filepath.Join(dir, "p_test.go")), " ", want)
		binary := filepath.Join(t.TempDir(), "test")
		if err := e.Trees[side].build(t.Context(), e.Pairs[0].Sides[side], 1, binary); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), binary).CombinedOutput(); err != nil || string(out) != want {
			t.Errorf("%q, %v; want %q", out, err, want)
		}
	}
	e.Checkout.Work = "/src" // shorter than any temporary folder
	e.applyFacts(&e.Pairs[0], sourceFacts{readsPaths: true})
	wantNoted(t, e, "GOFLAGS=-trimpath")
}

func TestWorkloadsNeedNoPaths(t *testing.T) {
	dir, err := filepath.Abs("../../workloads")
	if err != nil {
		t.Fatal(err)
	}
	if pkg := mustPairSides(t, Config{Dir: dir, Scratch: t.TempDir()}, ".").Pairs[0].Sides[Base]; pkg.needsPaths || len(pkg.Benchmarks) == 0 {
		t.Errorf("%+v; want benchmarks that are built with -trimpath", pkg)
	}
}

func TestSetupCommand(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil && runtime.GOOS == "windows" {
		t.Skipf("-setup needs a POSIX shell: %v", err)
	}
	_, dir := repotest.Files{"repo/go.mod": goModOf("m"), "repo/p/p_test.go": "package p\n"}.Committed(t)
	o := options(t, filepath.Join(dir, "p"))
	o.Setup = `[ $XBENCH_SIDE = work ] || { echo generating >&2; echo no schema >&2; echo done; exit 3; }`
	var log strings.Builder
	o.Log = foreign.NewLog(&log)
	_, err := pairSides(t, o)
	repotest.WantErrorLine(t, err, `^-setup failed in the base \w+ \(exit status 3\): the log has its output$`)
	if !strings.HasSuffix(log.String(), " printed:\n| generating\n| no schema\n| done\n") {
		t.Errorf("the log has %q", log.String())
	}

	o.Checkout, o.Setup = nil, `echo "$XBENCH_SIDE $XBENCH_WORKTREE" >>log`
	mustPairSides(t, o)
	if got := testfile.Read(t, filepath.Join(o.Dir, "log")); filepath.FromSlash(got) != "work "+dir+"\n" {
		t.Errorf("a self-test ran %q", got)
	}
}

// Each side ends up with its own tool, wherever the set-up command looks for it.
func TestInstalledTools(t *testing.T) {
	testsize.Compiles(t)
	const install = `bin=${GOBIN:-$GOPATH'/b'in}; mkdir -p $bin; rm -f $bin/wrap; cp wrap $bin; `
	root, dir := repotest.Files{"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n", "repo/wrap": "#!old"}.Committed(t)
	repotest.Files{"repo/wrap": "#!new"}.Write(t, root)
	for name, value := range map[string]string{"GOPATH": root, "GOBIN": "", "GOFLAGS": "-exec=wrap"} {
		t.Setenv(name, value)
	}
	run := func(command string) (*prepared, error) {
		o := options(t, dir)
		o.Setup = install + command
		return pairSides(t, o)
	}
	const unseen = "cmp wrap $GOPATH'/b'in/wrap" // a name that the gate cannot see
	for i, command := range []string{"cmp wrap $GOBIN/wrap", unseen, "cmp wrap $(go env GOPATH)/bin/wrap", "true"} {
		e, err := run(command)
		if err != nil {
			t.Fatal(err)
		}
		for side, want := range []string{Base: "#!old", Work: "#!new"} {
			if got := testfile.Read(t, e.Trees[side].Wrapper()[0]); got != want {
				t.Errorf("%s: %s runs %s", command, e.Trees[side].Name, got)
			}
		}
		if noted := strings.Contains(fmt.Sprint(e.notes), "has an older one"); noted != (i == 3) {
			t.Errorf("%s: notes %q", command, e.notes)
		}
	}
	repotest.Files{"repo/script": "cmp wrap ${GOPATH}/bin/wrap"}.Write(t, root)
	repotest.Git(t, dir, "add", "script")
	if _, err := run(`sh "$XBENCH_WORKTREE/script"`); err != nil {
		t.Errorf("a script that names the folder: %v", err)
	}
}

func TestSetupFindsWhatVariablesName(t *testing.T) {
	testsize.Compiles(t)
	root, dir := repotest.Files{
		"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n", "repo/.gitignore": "data\ngot\n",
		"repo/data/x": "input", "bin/x": "input",
	}.Committed(t)
	t.Setenv("TOP", dir)
	t.Setenv("DATA", filepath.Join(dir, "data"))
	t.Setenv("GOBIN", filepath.Join(root, "bin"))
	for _, command := range []string{`cp "$GOBIN/x"`, `cp "$DATA/x"`, `cp "$TOP/data/x"`, `ln -sf "$DATA/x"`} {
		t.Run(command[:2], func(t *testing.T) {
			o := options(t, dir)
			o.Setup = command + " got"
			e, err := pairSides(t, o)
			if shares := e.Gaps[IgnoredGap] != nil; shares == strings.Contains(command, "GOBIN") {
				t.Errorf("%s: the gaps are %q", command, e.Gaps)
			}
			if err != nil || testfile.Read(t, filepath.Join(e.Trees[Base].dir, "got")) != "input" {
				t.Errorf("%s: %v", command, err)
			}
		})
	}
}

func TestUntrackedWorkspace(t *testing.T) {
	testsize.Compiles(t)
	_, dir := repotest.Files{"repo/.gitignore": "go.work", "repo/go.work": "go 1.20\nuse ./m\n", "repo/m/go.mod": goModOf("m"), "repo/m/p_test.go": "package p\n"}.Committed(t)
	t.Setenv("GOFLAGS", "")
	o := options(t, dir)
	_, err := pairSides(t, o, "./m")
	repotest.WantErrorLine(t, err, "lacks go.work, which git does not track: create it with -setup")
	o.Setup = "test -e go.work || go work init m"
	wantPairs(t, mustPairSides(t, o, "./m"), "m=m")
}

func TestStoredCgoFlags(t *testing.T) {
	testsize.Compiles(t)
	root, dir := repotest.Files{"goenv": "CGO_CFLAGS=-I$ROOT/repo/inc\n", "repo/inc/x.h": "", "repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n"}.Committed(t)
	t.Setenv("CGO_CFLAGS", "")
	t.Setenv("GOENV", filepath.Join(root, "goenv"))
	base := mustPairSides(t, options(t, dir)).Trees[Base]
	if got, err := base.goTool(t.Context(), "env", "CGO_CFLAGS"); got != "-I"+filepath.Join(base.top, "inc") {
		t.Errorf("the base is compiled with %q: %v", got, err)
	}
}

func TestChangedToolchainIsOneGap(t *testing.T) {
	for _, c := range []struct {
		mod, work [2]string
		want      string
	}{
		{mod: [2]string{"go 1.24.0", "go 1.24.0 // a comment"}},
		{mod: [2]string{"go 1.24.0", "go 1.24.1"}, want: "the go line changed from go1.24.0 to go1.24.1"},
		{mod: [2]string{"go 1.23\ntoolchain go1.25.0", "go 1.24\ntoolchain go1.25.0"}},
		{mod: [2]string{"go 1.23\ntoolchain go1.24.1", "go 1.24.1"}},
		{mod: [2]string{"go 1.23\ntoolchain go1.24.1", "go 1.24\ntoolchain go1.25.0"},
			want: "the toolchain line changed from go1.24.1 to go1.25.0"},
		{mod: [2]string{"go 1.23\ntoolchain go1.24.1", "go 1.25.0"},
			want: "the requested Go changed from go1.24.1 to go1.25.0"},
		{mod: [2]string{"go 1.9\ntoolchain default", "go 1.24\ntoolchain default"}, want: "from go1.9 to go1.24"},
		{mod: [2]string{"go 1.24", "go 1.24.0"}},
		{mod: [2]string{"go 1.2", "go 1.20"}, want: "from go1.2 to go1.20"},
		{mod: [2]string{"go 1.24", "go 1.24"}, work: [2]string{"", "go 1.24"}},
		{mod: [2]string{"go 1.24", "go 1.24"}, work: [2]string{"", "go 1.25"}, want: "from go1.24 to go1.25"},
		{mod: [2]string{"go 1.24", "go 1.24"}, work: [2]string{"go 1.25", ""}, want: "from go1.25 to go1.24"},
		{work: [2]string{"", "go 1.24\ntoolchain go1.24.1"}, want: "from none to go1.24.1"},
		{work: [2]string{"go 1.24", "go 1.25"}, want: "the go line changed from go1.24 to go1.25"},
		{mod: [2]string{"go 1.23", "go 1.25"}, work: [2]string{"go 1.24", "go 1.25"}, want: "from go1.24 to go1.25"},
	} {
		s := &Sides{Gaps: map[GapName][]string{}}
		for side := range s.Trees {
			dir, tree := t.TempDir(), new(Tree)
			repotest.Files{"go.mod": c.mod[side], "go.work": c.work[side]}.Write(t, dir)
			tree.goEnv.GOMOD, tree.goEnv.GOWORK = filepath.Join(dir, "go.mod"), filepath.Join(dir, "go.work")
			s.Trees[side] = tree
		}
		s.compareToolchains()
		notes := s.Gaps[toolchainGap]
		if len(notes) != min(1, len(c.want)) || !strings.Contains(strings.Join(notes, ""), c.want) {
			t.Errorf("%+v: got %q", c, notes)
		}
	}
}

func TestOldToolchain(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot start the shell script that imitates an old go command")
	}
	root, dir := repotest.Files{"repo/go.mod": goModOf("m"), "repo/p_test.go": "package p\n"}.Committed(t)
	installed, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", root+string(filepath.ListSeparator)+os.Getenv("PATH"))
	repotest.Files{"go": `#!/bin/sh
case "$*" in
*-randlayout*) echo 'flag provided but not defined: -randlayout' >&2; exit 2;;
test*) exit;;
esac
exec '` + installed + `' "$@"`}.Write(t, root)
	e := mustPairSides(t, options(t, dir))
	wantNoted(t, e, "has no -randlayout")
	for side, tree := range e.Trees {
		if err := tree.build(t.Context(), e.Pairs[0].Sides[side], 1, os.DevNull); err != nil {
			t.Error(err)
		}
	}
	repotest.Files{"go": "#!/bin/sh\n" + `echo '{"GOVERSION": "go1.19.13"}'`}.Write(t, root)
	err = e.Trees[Work].readGoEnv(t.Context())
	repotest.WantErrorLine(t, err, "go1.19.13 is too old.*Go 1.20 or later")
}

// TestWorkspace: the base has the workspace of its own sources, wherever that of the
// working tree is.
func TestWorkspace(t *testing.T) {
	root := t.TempDir()
	top, base := filepath.Join(root, "tree"), filepath.Join(root, "base")
	for _, c := range []struct {
		name, workspace string   // of the working tree, below root
		files           []string // workspaces that are there, below root
		want            string   // below base; "off"; or of the error
	}{
		{"none", "", nil, "off"},
		{"at the top", "tree/go.work", []string{"tree/go.work", "base/go.work"}, "go.work"},
		{"between", "tree/m/go.work", []string{"tree/go.work", "tree/m/go.work", "base/go.work", "base/m/go.work"}, "m/go.work"},
		{"new", "tree/go.work", []string{"tree/go.work"}, "off"},
		{"gone", "", []string{"base/go.work"}, "go.work"},
		{"switched off", "off", []string{"tree/go.work", "base/go.work"}, "off"},
		{"asked for", "tree/ci/go.work", []string{"tree/go.work", "tree/ci/go.work", "base/go.work"}, "ci/go.work"},
		{"of a parent", "go.work", []string{"go.work", "base/go.work"}, "is outside the repository.*GOWORK=off"},
	} {
		if err := errors.Join(os.RemoveAll(root), os.MkdirAll(filepath.Join(base, "m/p"), 0o777), os.MkdirAll(filepath.Join(top, "m/p"), 0o777)); err != nil {
			t.Fatal(err)
		}
		for _, f := range c.files {
			testfile.Write(t, filepath.Join(root, f), "go 1.24\n")
		}
		workspace := c.workspace
		if strings.HasSuffix(workspace, "go.work") {
			workspace = filepath.Join(root, workspace)
		}
		got, err := baseWorkspace(workspace, top, filepath.Join(top, "m/p"), base, filepath.Join(base, "m/p"))
		if at, relErr := filepath.Rel(base, got); relErr == nil {
			got = filepath.ToSlash(at)
		}
		if err != nil && !regexp.MustCompile(c.want).MatchString(err.Error()) || err == nil && got != c.want {
			t.Errorf("%s: %s, %v; want %s", c.name, got, err, c.want)
		}
	}
}
