package gate

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

// TestBackport: core compiles afterwards, and has VisibleBatch if it is xidlab's.
func TestBackport(t *testing.T) {
	const old = "package core\ntype Xid uint64\ntype Snapshot struct{}\nfunc Visible(s Snapshot, xmin, xmax Xid) bool { return true }\n"
	for source, want := range map[string]bool{old: true, old + "func VisibleBatch() {}\n": true, "package core\n": false} {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("%v in\n%s", err, source)
			}
		}
		top, fset := t.TempDir(), token.NewFileSet()
		must(os.CopyFS(top, fstest.MapFS{"core/core.go": {Data: []byte(source)}}))
		must(backport(top))
		names, err := filepath.Glob(filepath.Join(top, "core", "*.go"))
		must(err)
		files := make([]*ast.File, len(names))
		for i, name := range names {
			files[i], err = parser.ParseFile(fset, name, nil, 0)
			must(err)
		}
		core, err := new(types.Config).Check("core", fset, files, nil)
		must(err)
		if got := core.Scope().Lookup("VisibleBatch") != nil; got != want {
			t.Errorf("VisibleBatch exists: %v, want %v in\n%s", got, want, source)
		}
	}
}
