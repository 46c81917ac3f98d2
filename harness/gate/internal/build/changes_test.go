package build

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testsize"
)

// subject has many ways to change the cost of BenchmarkWork. PKG stands for its import path.
var subject = repotest.Files{
	"p.go": `package p
import ("runtime/debug"; "sync/atomic"; _ "embed"; "PKG/middle"; "dep")
const batch = 8
var first, second = []int{1, 2}, []int{3, 4}
var rounds, table = 3, build()
//go:embed e.md
var text []byte
type shard struct { n atomic.Int64; _ [56]byte }
var shards [4]shard
type codec interface{ encode(int) int }
type fast struct{}
func (fast) encode(x int) int { return x + 1 }
type named struct{}
func (named) String() string { return "short" }
var boxed interface{}
var registry = map[string]codec{}
var calls, level, spare int
var hook = func() int { return 11 }
func build() []int { return make([]int, 10) }
func init() { registry["a"] = fast{}; debug.SetGCPercent(400) }
func compact() { for i := range 100 { level += i } }
func Tune() { rounds = 4 }
func Other(x int) int { return x * 7 }
func asm()
func fromAsm() { level += 21 }
func Work(x int) int {
	for range batch * rounds * len(table) * len(text) { x = registry["a"].encode(x) }
	asm()
	shards[x&3].n.Add(1)
	if calls++; calls%100000 == 0 { compact() }
	boxed = named{}
	return x + first[0] - second[0] + hook() + middle.F(x) + dep.F()
}`,
	"e.md": strings.Repeat("long", 1000) + "ab", // the listing has no bytes of a large file
	"a.s":  "TEXT ·asm(SB),4,$0\n\tJMP ·fromAsm(SB)\n",
	"p_test.go": `package p
import "testing"
var sink int
func size() int { return 1 }
func TestMain(m *testing.M) { spare = 31; m.Run() }
func BenchmarkWork(b *testing.B) { for b.Loop() { for range size() { sink = Work(1) } } }`,
	"x_test.go": `package p_test
import ("testing"; "PKG")
var sink int
func BenchmarkOther(b *testing.B) { p.Tune(); for b.Loop() { sink = p.Other(sink) } }`,
	"middle/m.go": "package middle\nimport \"PKG/leaf\"\n//go:noinline\nfunc F(x int) int { return leaf.G(x) + leaf.C }",
	"leaf/l.go":   "package leaf\nconst C = 41\n//go:noinline\nfunc G[T ~int](x T) T { return x * 51 }",
	"testdata/x":  "61",
}

// compared commits the files, applies the edits, and returns what each package's benchmarks reach.
func compared(t *testing.T, files, edits repotest.Files) (reached map[string]string, notes string) {
	t.Helper()
	root, dir := files.Committed(t)
	edits.Write(t, root)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	repo, err := checkout.Find(t.Context(), dir)
	must(err)
	base, err := repo.CheckOut(t.Context(), dir, repotest.Git(t, dir, "rev-parse", "HEAD"), nil)
	must(err)
	defer func() { must(base.Remove()) }()
	s, err := Prepare(t.Context(), Config{Dir: dir, Checkout: base, Scratch: base.Scratch, Patterns: []string{"./..."},
		Note: func(text string) { notes += text + "\n" }})
	must(err)
	reached = map[string]string{}
	for _, p := range s.Pairs {
		reached[p.Path] = "unknown"
	}
	changes, err := s.Changes(t.Context(), slices.Sorted(maps.Keys(reached)))
	must(err)
	for pkg, change := range changes {
		reached[pkg] = ""
		for _, name := range s.Pair(pkg).Sides[Work].Benchmarks {
			if itself, initialization := change.Reaches(name, nil); initialization {
				reached[pkg] = "init"
			} else if itself {
				reached[pkg] += strings.TrimPrefix(name, "Benchmark")
			}
		}
	}
	return reached, notes
}

func TestChangesReachTheirBenchmarks(t *testing.T) {
	testsize.Compiles(t)
	cases := []struct{ name, file, old, new, want string }{
		{"other.function", "p.go", "x * 7", "x * 9", "Other"},
		{"renumbered", "p.go", "const batch", "\n\nvar a, f = []int{9}, func() {}\nconst batch", ""},
		{"constant", "p.go", "batch = 8", "batch = 80", "Work"},
		{"variable", "p.go", "= 3,", "= 30,", "WorkOther"},
		{"another-variable", "p.go", "level += i", "spare += i", "Work"},
		{"swapped-literals", "p.go", "{1, 2}, []int{3, 4}", "{3, 4}, []int{1, 2}", "Work"},
		{"padding", "p.go", "; _ [56]byte", "", "Work"},
		{"rare-path", "p.go", "range 100 ", "range 100000000 ", "Work"},
		{"function-value", "p.go", "return 11", "return 12", "Work"},
		{"reflection", "p.go", "short", "other", "Work"},
		{"called-by-assembly", "p.go", "21", "22", "Work"},
		{"generic", "leaf/l.go", "51", "52", "Work"},
		{"test-helper", "p_test.go", "return 1", "return 9", "Work"},
		{"earlier-benchmark", "p.go", "rounds = 4", "rounds = 40", "Other"}, // the look finds its effect on Work
		{"interface-method", "p.go", "x + 1", "x/3 + 1", "init"},
		{"table", "p.go", "int, 10)", "int, 99)", "init"},
		{"gc-setting", "p.go", "(400)", "(5)", "init"},
		{"new-init", "leaf/l.go", "const C", "func init() { println() }\nconst C", "init"},
		{"test-main", "p_test.go", "31", "32", "init"},
		{"embedded", "e.md", "ab", "cd", "unknown"},
		{"assembly", "a.s", "\tJMP", "\tNOP\n\tJMP", "unknown"},
		{"data", "testdata/x", "61", "62", "unknown"},
		{"godebug", "p_test.go", "package", "//go:debug panicnil=1\npackage", "unknown"},
		{"new-import", "p.go", `"dep"`, `"dep"; _ "image/png"`, "unknown"},
	}
	files := repotest.Files{
		"repo/go.mod":     "module m\ngo 1.24\nrequire dep v0.0.0\nreplace dep => ./dep\n",
		"repo/dep/go.mod": "module dep\n", "repo/dep/d.go": "package dep\nfunc F() int { return 1 }",
	}
	edits := repotest.Files{}
	for _, c := range cases {
		for name, text := range subject {
			at, text := filepath.Join("repo", c.name, name), strings.ReplaceAll(text, "PKG", "m/"+c.name)
			if files[at] = text; name == c.file {
				edits[at] = strings.Replace(text, c.old, c.new, 1)
			} else if name == "x_test.go" { // so that every case has a changed Go file
				edits[at] = text + "\nfunc TestNew(*testing.T) {}"
			}
		}
	}
	reached, notes := compared(t, files, edits)
	for _, c := range cases {
		if got, ok := reached["m/"+c.name]; !ok || got != c.want {
			t.Errorf("%s reaches %q, want %q", c.name, got, c.want)
		}
	}
	if t.Failed() {
		t.Log(notes)
	}
}

// Each benchmark whose name starts with Calls can run T.String or (*T).MarshalJSON. The others cannot.
func TestMethodsCountOnlyInInterfaces(t *testing.T) {
	testsize.Compiles(t)
	const source = `package p
type T struct{ N *int }
//go:noinline
func (T) String() string { return "short" }
//go:noinline
func (*T) MarshalJSON() ([]byte, error) { return []byte("1"), nil }
var table, pointers, byName = make([]T, size), make([]*T, size), map[string]T{}
var size = 9
func init() { byName["a"] = table[0] }
`
	benchmarks := map[string]string{
		"Allocates":      `table = make([]T, size); pointers[0] = new(T)`,
		"Asserts":        `_, ok := held.(T); println(ok)`,
		"Maps":           `byName["b"] = T{}`,
		"Prints":         `fmt.Println(table[0].N)`,
		"CallsDirectly":  `println(table[0].String(), len(first(table[0].MarshalJSON())))`,
		"CallsInterface": `stringer = table[0]; println(stringer.String())`,
		"CallsFmt":       `fmt.Println(table[0])`,
		"CallsField":     `json.Marshal(&struct{ F T }{})`,
		"CallsElement":   `json.Marshal(table)`,
		"CallsMapValue":  `json.Marshal(map[int][1]*T{1: {pointers[0]}})`,
		"CallsReflect":   `reflect.ValueOf(table[0]).Method(0).Call(nil)`,
		"CallsPointerTo": `reflect.New(reflect.TypeFor[T]()).Method(0).Call(nil)`,
		"CallsResult":    `fmt.Println(reflect.ValueOf(maker{}).Method(0).Call(nil)[0])`,
		"CallsGeneric":   `show(table[0])`,
		"CallsInlined":   `fmt.Println(box(table[0]))`,
		"CallsGenericT":  `fmt.Println(holder[T]{}.get())`,
		"CallsEmbedded":  `fmt.Println(outer{})`,
		"CallsValue":     `text, encode = table[0].String, table[0].MarshalJSON; text(); encode()`,
		"CallsFinalizer": `runtime.SetFinalizer(new(T), json.Marshaler.MarshalJSON)`,
		"CallsStatic":    `fmt.Println(static...)`,
		"CallsClosure":   `later()`,
	}
	tests := `package p
import ("encoding/json"; "fmt"; "reflect"; "runtime"; "testing"; _ "unsafe")
type outer struct{ T }
type maker struct{}
func (maker) Make() (t T) { return }
type holder[E comparable] struct{ e E }
//go:noinline
func (h holder[E]) get() interface{} { return h.e }
//go:noinline
func show[E comparable](e E) { fmt.Println(e) }
func box[E comparable](e E) interface{} { return e }
func first(b []byte, _ error) []byte { return b }
var (held interface{}; stringer fmt.Stringer; text func() string; encode func() ([]byte, error))
var static, later = []interface{}{(*T)(nil)}, func() { fmt.Println(table[0]) }
`
	calls, converts := "", ""
	for _, name := range slices.Sorted(maps.Keys(benchmarks)) {
		tests += "func Benchmark" + name + "(*testing.B) { " + benchmarks[name] + " }\n"
		if strings.HasPrefix(name, "Calls") {
			calls += name
			if name != "CallsDirectly" && name != "CallsValue" {
				converts += name
			}
		}
	}
	cases := []struct{ name, more, old, new, want string }{
		{"value", "", "short", "other", calls},
		{"pointer", "", `"1"`, `"2"`, calls},
		{"added", "", "var size", "func (T) Added() {}\nvar size", converts},
		{"byname", "//go:linkname types reflect.typelinks\nfunc types()", "short", "other", "init"},
		{"layout", "", "N *int", "N, M *int", "init"},
		{"initializer", "func init() { held = table[0] }", "short", "other", "init"},
		{"main", "func TestMain(m *testing.M) { held = pointers; m.Run() }", "short", "other", "init"},
	}
	files, edits := repotest.Files{"repo/go.mod": "module m\ngo 1.24\n"}, repotest.Files{}
	for _, c := range cases {
		files["repo/"+c.name+"/p.go"], files["repo/"+c.name+"/p_test.go"] = source, tests+c.more
		edits["repo/"+c.name+"/p.go"] = strings.Replace(source, c.old, c.new, 1)
	}
	reached, notes := compared(t, files, edits)
	for _, c := range cases {
		if got := reached["m/"+c.name]; got != c.want {
			t.Errorf("%s reaches %q, want %q; notes: %q", c.name, got, c.want, notes)
		}
	}
}

func TestAChildProcessReachesEveryChange(t *testing.T) {
	testsize.Compiles(t)
	const benchmarks = `package p
import ("fmt"; "net/http"; "net/http/cgi"; "os"; "os/exec"; "testing"; "dep"; "dep/low"; "m/helper")
var runner interface{}
var handler http.Handler
func BenchmarkCGI(*testing.B) { handler = &cgi.Handler{Path: os.Args[0]} }
func BenchmarkDependency(*testing.B) { dep.Restart() }
func BenchmarkDirect(*testing.B) { exec.Command(os.Args[0]).Run() }
func BenchmarkHelper(*testing.B) { helper.Restart() }
func BenchmarkInterface(*testing.B) { runner = exec.Command(os.Args[0]); runner.(interface{ Run() error }).Run() }
func BenchmarkLow(*testing.B) { low.Start(os.Args[0], nil, nil) }
func BenchmarkOrdinary(b *testing.B) { fmt.Println(exec.LookPath(os.Args[0])); b.Run("", nil); dep.Other() }
`
	const all = "CGIDependencyDirectHelperInterfaceLow"
	cases := []struct{ name, server, more, want string }{
		{"test", "TestServer(*testing.T)", "", all},
		{"example", "Example()", "", all},
		{"fuzz", "FuzzServer(*testing.F)", "", all},
		{"benchmark", "BenchmarkServer(*testing.B)", "", all + "Server"},
		{"unused", "unused()", "", all},
		{"main", "TestServer(*testing.T)", "func TestMain(m *testing.M) { dep.Restart(); m.Run() }", "init"},
	}
	const restart = "\nimport (\"os\"; \"os/exec\")\n//go:noinline\nfunc Restart() { exec.Command(os.Args[0]).Run() }\n"
	files, edits := repotest.Files{
		"repo/go.mod":       "module m\ngo 1.24\nrequire dep v0.0.0\nreplace dep => ./dep\n",
		"repo/helper/h.go":  "package helper" + restart,
		"repo/dep/go.mod":   "module dep\n",
		"repo/dep/d.go":     "package dep" + restart + "//go:noinline\nfunc Other() {}",
		"repo/dep/low/l.go": "package low\nimport \"os\"\nvar Start = os.StartProcess",
	}, repotest.Files{}
	for _, c := range cases {
		server := "package p_test\nimport \"testing\"\nvar _ testing.T\nfunc " + c.server + " { println(1) }"
		files["repo/"+c.name+"/p_test.go"], files["repo/"+c.name+"/x_test.go"] = benchmarks+c.more, server
		edits["repo/"+c.name+"/x_test.go"] = strings.Replace(server, "(1)", "(2)", 1)
	}
	reached, notes := compared(t, files, edits)
	for _, c := range cases {
		if got, ok := reached["m/"+c.name]; !ok || got != c.want {
			t.Errorf("%s reaches %q, want %q; notes: %q", c.name, got, c.want, notes)
		}
	}
}

func TestChangesBeyondThePackage(t *testing.T) {
	testsize.Compiles(t)
	type files = repotest.Files
	const plain = "package q\n//go:noinline\nfunc F() {}\n"
	const reader = "package d\nimport \"os\"\nvar Read = os.ReadFile\n"
	for name, c := range map[string]struct {
		before, after files
		flags, want   string
	}{
		"only constants": {
			files{"repo/q/q.go": "package q\nimport \"m/c\"\nfunc F() { println(c.C) }", "repo/c/c.go": "package c\nconst C = 1"},
			files{"repo/c/c.go": "package c\nconst C = 2"}, "", "X"},
		"linkname": {
			files{"repo/q/q.go": "package q\nimport _ \"unsafe\"\n//go:linkname g m.g\nfunc g()\n//go:noinline\nfunc F() { g() }",
				"repo/g.go": "package p\nfunc g() {}"},
			files{"repo/g.go": "package p\nfunc g() { println() }"}, "", "X"},
		"only external tests": {
			files{"repo/p_test.go": "package p_test\nimport (\"testing\"; \"m/q\")\nfunc BenchmarkX(*testing.B) { q.F() }"},
			files{"repo/q/q.go": "package q\nfunc F() { println() }"}, "", "X"},
		"order of initialization": {
			files{"repo/r/r.go": "package r", "repo/r.go": "package p\nimport _ \"m/r\""},
			files{"repo/q/r.go": "package q\nimport _ \"m/r\""}, "", "the order of initialization"},
		"shared object": {
			files{"repo/q/q.go": "package q\nvar a, b = &[1]int{1}, &[1]int{1}\nfunc F() { println(a, b) }"},
			files{"repo/q/q.go": "package q\nvar a, b = &[1]int{1}, a\nfunc F() { println(a, b) }"}, "", "X"},
		"vendored": {
			files{"repo/go.mod": "module m\ngo 1.24\nrequire d.org/d v1.0.0\n", "repo/d.go": "package p\nimport _ \"d.org/d\"",
				"repo/vendor/modules.txt": "# d.org/d v1.0.0\n## explicit\nd.org/d\n", "repo/vendor/d.org/d/d.go": "package d"},
			files{"repo/vendor/d.org/d/d.go": "package d // new"}, "-mod=vendor", "the dependency d.org/d has changed"},
		"files of a dependency": {
			files{"repo/go.mod": "module m\ngo 1.24\nrequire d v0.0.0\nreplace d => ../d1\n", "repo/d.go": "package p\nimport _ \"d\"",
				"d1/go.mod": "module d", "d1/d.go": reader, "d2/go.mod": "module d", "d2/d.go": reader},
			files{"repo/go.mod": "module m\ngo 1.24\nrequire d v0.0.0\nreplace d => ../d2\n", "repo/q/q.go": plain + "// new"},
			"", "the dependency d has changed"},
		"profile": {nil, files{"repo/q/q.go": plain + "// new", "repo/default.pgo": ""}, "", "a profile guides"},
		"cgo": {
			files{"repo/q/c.go": "package q\n// int x = 1;\nimport \"C\""},
			files{"repo/q/c.go": "package q\n// int x = 2;\nimport \"C\""}, "", "m/q uses cgo"},
		"compiler flags": {nil, files{"repo/q/q.go": plain + "// new"}, "-gcflags=-N", "GOFLAGS has -gcflags"},
		"equal sources":  {nil, nil, "", "their sources are equal"},
		"other output":   {nil, files{"repo/q/q.go": plain + "var x int = true"}, "", "not understood"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOFLAGS", c.flags)
			if name == "cgo" {
				t.Setenv("CGO_ENABLED", "1")
			}
			all := files{"repo/go.mod": "module m\ngo 1.24\n", "repo/q/q.go": plain, "repo/p_test.go": `package p
import ("testing"; "m/q")
func BenchmarkX(*testing.B) { q.F() }
func BenchmarkY(*testing.B) {}`}
			maps.Copy(all, c.before)
			reached, notes := compared(t, all, c.after)
			if got := reached["m"]; got != c.want && (got != "unknown" || c.want == "X" || !strings.Contains(notes, c.want)) {
				t.Errorf("got %q and the notes %q, want %q", got, notes, c.want)
			}
		})
	}
}

// Listing a side's symbols compiles its packages again, so equal binaries must not pay for both sides.
func TestEqualBinariesAreListedOnOneSide(t *testing.T) {
	testsize.Compiles(t)
	_, dir := repotest.Files{
		"repo/go.mod": goModOf("m"), "repo/p_test.go": benchFile,
		"repo/p.go": "package p\nimport \"os/exec\"\nfunc Run() { exec.Command(\"true\").Run() }\n",
	}.Committed(t)
	e := mustPairSides(t, options(t, dir))
	e.Pairs[0].equal = true
	if got, err := e.affected(&e.Pairs[0]); err != nil || len(got[Base]) > 0 || len(got[Work]) != 1 {
		t.Errorf("the base lists %q, and the working tree %q: %v", got[Base], got[Work], err)
	}
}
