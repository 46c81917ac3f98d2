package build

import (
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testsize"
)

// Each statement can learn about a file. Its package is named first.
var openingStatements = []string{
	`os os.ReadFile(name)`, `os os.Open(name)`, `os os.Stat(name)`, `os os.Lstat(name)`, `os os.ReadDir(name)`,
	`os os.Readlink(name)`, `os os.OpenRoot(name)`, `os os.OpenInRoot(name, name)`, `os sink = os.DirFS(name)`,
	`os os.DirFS(name).Open(name)`, `os sink = os.ReadFile`, `io/ioutil ioutil.ReadFile(name)`, `io/ioutil ioutil.ReadDir(name)`,
	`path/filepath filepath.Glob(name)`, `path/filepath filepath.WalkDir(name, nil)`, `path/filepath filepath.Walk(name, nil)`,
	`path/filepath filepath.EvalSymlinks(name)`, `syscall syscall.Open(name, 0, 0)`,
	`text/template template.ParseFiles(name)`, `text/template template.New(name).ParseGlob(name)`,
	`html/template template.ParseGlob(name)`, `html/template template.New(name).ParseFiles(name)`,
	`net/http sink = http.FileServer(http.Dir(name))`, `net/http http.Dir(name).Open(name)`, `net/http http.ServeFile(nil, nil, name)`,
	`net/http http.ListenAndServeTLS(name, name, name, nil)`, `net/http new(http.Server).ServeTLS(nil, name, name)`,
	`crypto/tls tls.LoadX509KeyPair(name, name)`, `archive/zip zip.OpenReader(name)`, `go/parser parser.ParseFile(nil, name, nil, 0)`,
	`go/parser parser.ParseDir(nil, name, nil, 0)`, `go/build build.ImportDir(name, 0)`, `debug/elf elf.Open(name)`,
	`os/exec exec.Command(name).Run()`, `os os.Stat(name); os.Create(name)`,
}

// onlyOpens matches the sources that cannot learn about a file without opening it.
var onlyOpens = regexp.MustCompile(`(?m)(os|system|ioutil|syscall)\.(Open\(name[^)]*\)(;| }$)|ReadFile|ReadDir)|{ Open|l0\.F|^func F\(\)$`)

var harmlessStatements = []string{
	`os os.Stdout.WriteString(os.Getenv(name))`, `os sink = os.Stderr`, `os if info, _ := os.Stdout.Stat(); info.Mode() > 0 { sink = 1 }`,
	`os sink = os.IsNotExist(os.ErrNotExist)`,
	`io/ioutil ioutil.ReadAll(nil)`, `path/filepath sink = filepath.Join(name, name)`, `fmt fmt.Println(name)`,
	`log log.Println(name)`, `time sink = time.Now()`, `syscall sink = syscall.EINTR`, `net/http http.NewRequest(name, name, nil)`,
	`text/template template.New(name).Parse(name)`, `go/parser parser.ParseExpr(name)`,
}

// Each statement lies in a library of its own, which is listed only if its source names an opener. The compiled symbols
// must then show the same.
func TestWhichBenchmarksOpenFiles(t *testing.T) {
	testsize.Compiles(t)
	files := repotest.Files{"repo/go.mod": "module m\ngo 1.24\n"}
	want := map[string]bool{}
	var imports, benchmarks strings.Builder
	add := func(source string, opens bool) {
		name := fmt.Sprint("l", len(want))
		files["repo/"+name+"/l.go"] = "package " + name + "\n" + source + "\nvar name string\nvar sink interface{}"
		fmt.Fprintf(&imports, "import %q\n", "m/"+name)
		fmt.Fprintf(&benchmarks, "func Benchmark_%s(*testing.B) { %[1]s.F() }\n", name)
		want[name] = opens
	}
	for _, entry := range slices.Concat(openingStatements, harmlessStatements) {
		pkg, statement, _ := strings.Cut(entry, " ")
		add(fmt.Sprintf("import %q\n//go:noinline\nfunc F() { %s }", pkg, statement), slices.Contains(openingStatements, entry))
	}
	add("import system \"os\"\n//go:noinline\nfunc F() { system.Open(name) }", true)
	add("import . \"os\"\n//go:noinline\nfunc F() { Open(name) }", true)
	add("import \"m/l0\"\n//go:noinline\nfunc F() { l0.F() }", true)
	add("import \"os\"\ntype T struct{}\nfunc (T) String() string { os.Open(name); return name }\n//go:noinline\nfunc F() { sink = T{} }", true)
	add("import \"os\"\nfunc Unused() { os.Open(name) }\n//go:noinline\nfunc F() { sink = 1 }", false)
	if runtime.GOARCH == "amd64" {
		files[fmt.Sprintf("repo/l%d/a.s", len(want))] = "TEXT ·F(SB),4,$0\n\tSYSCALL\n\tRET\n"
		add("func F()", true)
	}
	files["repo/p_test.go"] = "package p\nimport \"testing\"\n" + imports.String() + benchmarks.String()
	_, dir := files.Committed(t)
	e := mustPairSides(t, options(t, dir), ".")
	e.Pairs[0].equal = true
	for _, listCompiles := range slices.Compact([]bool{e.Trees[Work].listCompiles, false}) { // false is the way of Go 1.28
		e.Trees[Work].listCompiles = listCompiles
		changes, err := e.Changes(t.Context(), []string{"m"})
		if err != nil || changes["m"] == nil || e.Pairs[0].Access != VisibleAccess {
			t.Fatalf("access %v, notes %q: %v", e.Pairs[0].Access, e.notes, err)
		}
		for _, name := range slices.Sorted(maps.Keys(want)) {
			got, source := changes["m"].Opener("Benchmark_"+name), files["repo/"+name+"/l.go"]
			if (got.Function != "") != want[name] || got.Watchable != (want[name] && onlyOpens.MatchString(source)) {
				t.Errorf("the opener is %+v in:\n%s", got, source)
			}
		}
	}
}

func TestAccessOfAPackage(t *testing.T) {
	testsize.Compiles(t)
	t.Setenv("CGO_ENABLED", "1")
	const opens = "package p\nimport \"os\"\nvar _, _ = os.Open(\"x\")\n"
	want := map[string]FileAccess{
		"plain": NoAccess, "prints": NoAccess, "opens": VisibleAccess, "external": VisibleAccess, "linkname": VisibleAccess,
		"cgo": HiddenAccess, "object": HiddenAccess, "harnessed": NoAccess, "beside": VisibleAccess,
	}
	files := repotest.Files{
		"repo/go.mod": goModOf("m"), "repo/harness/p.go": "package p\nimport _ \"x.test/m/opens\"",
		"repo/prints/p.go": "package p\nimport \"os\"\nvar _ = os.Stdout", "repo/opens/p.go": opens,
		"repo/external/x_test.go": strings.Replace(opens, "package p", "package p_test", 1),
		"repo/linkname/p.go":      "package p\nimport _ \"unsafe\"\n//go:linkname open syscall.Open\nfunc open()",
		"repo/cgo/p.go":           "package p\nimport \"C\"", "repo/object/x.syso": "", "repo/object/p.go": "package p",
		"repo/harnessed/p.go": "package p\nimport _ \"x.test/m/harness\"",
		"repo/beside/p.go":    "package p\nimport (_ \"x.test/m/harness\"; _ \"x.test/m/opens\")",
	}
	for name := range want {
		files["repo/"+name+"/p_test.go"] = benchFile
	}
	_, dir := files.Committed(t)
	o := options(t, dir)
	o.Harness = "x.test/m/harness"
	got := map[string]FileAccess{}
	for _, p := range mustPairSides(t, o).Pairs {
		got[strings.TrimPrefix(p.Path, "x.test/m/")] = p.Access
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	t.Setenv("GOFLAGS", "-exec=./wrap")
	if got := mustPairSides(t, options(t, dir), "./plain").Pairs[0].Access; got != HiddenAccess {
		t.Errorf("with -exec, the access is %v", got)
	}
}
