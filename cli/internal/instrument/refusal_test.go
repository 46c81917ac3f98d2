//go:build !sim

package instrument

import (
	"errors"
	"fmt"
	"go/build"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/testfile"
	"xidlab/internal/testsize"
)

// userModule writes a module that requires this one, and returns its directory. The module
// old is too old to be rewritten, so it is treated like one in the module cache.
func userModule(t *testing.T, files map[string]string) string {
	t.Helper()
	root, err := filepath.Abs("../../..")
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
	cases := []struct{ imports, line, want string }{
		{"", "func f() { go f() }", "a go statement"},
		{"", "func f() { select {} }", "select"},
		{"", "type T struct{ c chan int }", "a channel"},
		{`"sync"`, "func f(g *sync.WaitGroup) { g.Go(nil) }", "WaitGroup.Go"},
		{`. "time"`, "var _ = AfterFunc", "time.AfterFunc depends on the clock"},
		{`clock "time"`, "var _ = clock.Now()", "time.Now depends on the clock"},
		{`"context"`, "var _ = context.Background()", "channels"},
		{`"runtime"`, "var _ = runtime.SetFinalizer", "garbage collector"},
		{`"iter"`, "var _ = iter.Pull[int]", "goroutine"},
		{`"hash/maphash"`, "var _ = maphash.MakeSeed()", "random seed"},
		{`"math/rand"`, "var _ = rand.Perm(2)", "global random generator"},
		{`"os"`, "var _ = os.Getpid()", "os.Getpid"},
		{`"unsafe"`, "var _ = uintptr(unsafe.Pointer(new(int))) >> 11", "an address as a number"},
		{`_ "unsafe"`, "//go:linkname f\nfunc f() {}", "go:linkname"},
		{`"xidlab/core/spec"`, "var _ = spec.New()", "spec.New"},
		{`"old/locked"`, "var _ = locked.F", "old/locked/l.go:1: it uses sync.Mutex"},
		{`"golang.org/x/sync/singleflight"`, "var _ singleflight.Group", "singleflight.go:"},
		{"", "func (m M) Commit() { _ = m.n }\ntype M struct{ n int }\nfunc (*M) Begin() {}\nfunc (M) Rollback() {}\nfunc (M) Snapshot() {}", "Commit has a value receiver"},
		{"", "func f()", "assembly"},
	}
	files := map[string]string{fmt.Sprintf("p%d/f.s", len(cases)-1): ""}
	var paths []string
	for i, c := range cases {
		files[fmt.Sprintf("p%d/p.go", i)] = fmt.Sprintf("package p\nimport (%s)\n%s\n", c.imports, c.line)
		paths = append(paths, fmt.Sprint("user/p", i))
	}
	p, err := ModelChecker.load(t.Context(), userModule(t, files), nil, nil, paths)
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range cases {
		if got := p.inspect(paths[i]); len(got) == 0 || got[0].line != 3 || !strings.Contains(got[0].cause, c.want) {
			t.Errorf("%s: got %v, want %q at line 3", c.line, got, c.want)
		}
	}
	want := fmt.Sprintf(`^p0.p\.go:3: a go statement .*xbench check \(and %d more\)$`, len(cases)-1)
	if r, ok := errors.AsType[*Refusal](p.refusal(paths)); !ok || !regexp.MustCompile(want).MatchString(r.Error()) {
		t.Errorf("got %v, want %s", r, want)
	}
}

func TestOnlyLocalFilesAreRewritten(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	dir := userModule(t, map[string]string{"m.go": `package user
		import ("container/heap"; "math/bits"; "near"; "old/tree"; "xidlab/variants/epoch")
		var _, _, _, _ = heap.Init, bits.Len, &near.Mu, epoch.New
		func f(t *tree.T) { t.Add() }`})
	overlay, unchecked, err := ModelChecker.Overlay(t.Context(), dir, nil, nil, []string{"user"})
	if !slices.Equal(unchecked["user"], []string{"old/tree"}) {
		t.Errorf("unchecked packages: %v", unchecked)
	}
	want := []string{filepath.Join(dir, "m.go"), filepath.Join(dir, "near", "n.go")}
	if got := slices.Sorted(maps.Keys(overlay)); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestOldConstraintIsRefusedAtItsLine(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	dir := userModule(t, map[string]string{"m.go": "//go:build go1.18\n\npackage user\n"})
	if _, _, err := ModelChecker.Overlay(t.Context(), dir, nil, nil, []string{"user"}); err == nil || !strings.HasPrefix(err.Error(), "m.go:1: a build constraint selects go1.18") {
		t.Errorf("got %v", err)
	}
}

func TestCgoIsRefused(t *testing.T) {
	testsize.Compiles(t)
	t.Parallel()
	if _, err := exec.LookPath("cc"); err != nil || !build.Default.CgoEnabled {
		t.Skip("needs cgo and a C compiler")
	}
	dir := userModule(t, map[string]string{"m.go": "package user\n\nimport \"C\"\n\nvar N C.int\n"})
	_, _, err := ModelChecker.Overlay(t.Context(), dir, nil, nil, []string{"user"})
	if r, ok := errors.AsType[*Refusal](err); !ok || !strings.HasPrefix(r.Error(), "m.go:3: the file uses cgo") {
		t.Errorf("got %v, want a refusal at m.go:3", err)
	}
}
