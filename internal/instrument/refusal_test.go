//go:build !sim

package instrument

import (
	"fmt"
	"go/build"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// userModule writes a module that requires this one, and returns its directory. The module
// old has an old language version, so it is treated like one in the module cache.
func userModule(t *testing.T, files map[string]string) string {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	maps.Copy(files, map[string]string{
		"go.mod": strings.Replace(testfile.Read(t, root+"/go.mod"), "module xidlab", "module user", 1) +
			fmt.Sprintf("require (\nxidlab v0.0.0\nold v0.0.0\nnear v0.0.0\n)\nreplace (\nxidlab => %q\nold => ./old\nnear => ./near\n)\n", root),
		"go.sum":          testfile.Read(t, root+"/go.sum"),
		"old/go.mod":      "module old\ngo 1.16\n",
		"old/tree/t.go":   "package tree; type T struct{ n int }; func (t *T) Add() { t.n++ }",
		"old/locked/l.go": `package locked; import "sync"; var mu sync.Mutex; func F() { mu.Lock() }`,
		"near/go.mod":     "module near\ngo 1.26\n",
		"near/n.go":       `package near; import "sync"; var Mu sync.Mutex`,
	})
	for name, text := range files {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	return dir
}

func TestRefusals(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	const simulatorOnly = 10 // the first cases
	cases := []struct{ imports, line, want string }{
		{"", "func f() { go f() }", "a go statement"},
		{"", "func f() { select {} }", "select"},
		{"", "type T struct{ c chan int }", "a channel"},
		{`"sync"`, "func f(g *sync.WaitGroup) { g.Go(nil) }", "WaitGroup.Go"},
		{`. "time"`, "var _ = AfterFunc", "time.AfterFunc depends on the clock"},
		{`clock "time"`, "var _ = clock.Now()", "time.Now depends on the clock"},
		{`"context"`, "var _ = context.Background()", "channels"},
		{`"hash/maphash"`, "var _ = maphash.MakeSeed()", "random seed"},
		{`"old/locked"`, "var _ = locked.F", "old/locked/l.go:1: it uses sync.Mutex"},
		{`"golang.org/x/sync/singleflight"`, "var _ singleflight.Group", "singleflight.go:"},

		{`"runtime"`, "var _ = runtime.SetFinalizer", "garbage collector"},
		{`"iter"`, "var _ = iter.Pull[int]", "goroutine"},
		{`"math/rand"`, "var _ = rand.Perm(2)", "global random generator"},
		{`"os"`, "var _ = os.Getpid()", "os.Getpid"},
		{`"unsafe"`, "var _ = uintptr(unsafe.Pointer(new(int))) >> 11", "an address as a number"},
		{`_ "unsafe"`, "//go:linkname f\nfunc f() {}", "go:linkname"},
		{`"xidlab/core/spec"`, "var _ = spec.New()", "spec.New"},
		{"", "func (m M) Commit() { _ = m.n }\ntype M struct{ n int }\nfunc (*M) Begin() {}\nfunc (M) Rollback() {}\nfunc (M) Snapshot() {}", "Commit has a value receiver"},
		{"", "func f()", "assembly"},
	}
	files := map[string]string{fmt.Sprintf("p%d/f.s", len(cases)-1): ""}
	var paths []string
	for i, c := range cases {
		files[fmt.Sprintf("p%d/p.go", i)] = fmt.Sprintf("package p\nimport (%s)\n%s\n", c.imports, c.line)
		paths = append(paths, fmt.Sprint("user/p", i))
	}
	dir := userModule(t, files)
	refuses := func(target Target, from, to int) {
		o, err := target.Overlay(t.Context(), dir, nil, nil, paths[:to])
		if err != nil || len(o.Refused) != to-from {
			t.Fatalf("%v: %v, %v", target, o.Refused, err)
		}
		for i := from; i < to; i++ {
			want := fmt.Sprintf(`^p%d.p\.go:3: .*%s.*xbench (check|run)$`, i, regexp.QuoteMeta(cases[i].want))
			if r := o.Refused[paths[i]]; r == nil || !regexp.MustCompile(want).MatchString(r.Error()) {
				t.Errorf("%s: got %v, want %s", cases[i].line, r, want)
			}
		}
	}
	refuses(Simulator, 0, simulatorOnly)
	refuses(ModelChecker, simulatorOnly, len(cases))
}

// overlayOf rewrites a package of one file.
func overlayOf(t *testing.T, source string) (o *Overlay, dir string) {
	dir = userModule(t, map[string]string{"m.go": source})
	o, err := ModelChecker.Overlay(t.Context(), dir, nil, nil, []string{"user"})
	if err != nil {
		t.Fatal(err)
	}
	return o, dir
}

func TestRewrittenFiles(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	o, dir := overlayOf(t, `package user
		import ("container/heap"; "math/bits"; "near"; "old/tree"; "xidlab/variants/epoch"; "golang.org/x/mod/semver")
		var _, _, _, _, _ = heap.Init, bits.Len, &near.Mu, epoch.New, semver.Compare
		func f(t *tree.T) { t.Add() }`)
	if !slices.Equal(o.Unchecked["user"], []string{"golang.org/x/mod/semver"}) { // xbench uses it too
		t.Errorf("unchecked packages: %v", o.Unchecked)
	}
	want := []string{filepath.Join(dir, "m.go"), filepath.Join(dir, "near", "n.go"), filepath.Join(dir, "old", "tree", "t.go")}
	if got := slices.Sorted(maps.Keys(o.Files)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOldConstraintIsRefusedAtItsLine(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	o, _ := overlayOf(t, "//go:build go1.18\n\npackage user\n")
	if r := o.Refused["user"]; r == nil || !strings.HasPrefix(r.Error(), "m.go:1: a build constraint selects go1.18") {
		t.Errorf("got %v", r)
	}
}

func TestCgoIsRefused(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	if _, err := exec.LookPath("cc"); err != nil || !build.Default.CgoEnabled {
		t.Skip("needs cgo and a C compiler")
	}
	o, _ := overlayOf(t, "package user\n\nimport \"C\"\n\nvar N C.int\n")
	if r := o.Refused["user"]; r == nil || !strings.HasPrefix(r.Error(), "m.go:3: the file uses cgo") {
		t.Errorf("got %v, want a refusal at m.go:3", r)
	}
}
