package gate

//ci:skip-package race

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// TestBackport: core compiles afterwards, and has VisibleBatch and sessions if it is xidlab's.
func TestBackport(t *testing.T) {
	const old = "package core\ntype Xid uint64\ntype Snapshot struct{}\nfunc Visible(s Snapshot, xmin, xmax Xid) bool { return true }\n"
	for source, want := range map[string]bool{old: true, old + "func VisibleBatch() {}\n": true, old + "func Open() {}\n": true, "package core\n": false} {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("%v in\n%s", err, source)
			}
		}
		top, fset := t.TempDir(), token.NewFileSet()
		must(os.CopyFS(top, fstest.MapFS{"core/core.go": {Data: []byte(source)}}))
		if strings.Contains(source, "func Open") { // as in 59fa929
			released := []byte("package core\ntype SessionsOnly int\n")
			must(os.CopyFS(top, fstest.MapFS{"core/sessionsonly.go": {Data: released}}))
		}
		work := t.TempDir()
		must(os.CopyFS(work, fstest.MapFS{
			"core/session.go":      {Data: []byte("package core\nfunc Open() {}\n")},
			"core/sequencer.go":    {Data: []byte("package core\nfunc SequencerOf() {}\n")},
			"core/lister.go":       {Data: []byte("package core\nfunc GuardListerOf() {}\n")},
			"core/sessionsonly.go": {Data: []byte("package core\ntype SessionsOnly int\nfunc AsSessionsOnly() {}\n")},
		}))
		must(backport(top, work))
		names, err := filepath.Glob(filepath.Join(top, "core", "*.go"))
		must(err)
		files := make([]*ast.File, len(names))
		for i, name := range names {
			files[i], err = parser.ParseFile(fset, name, nil, 0)
			must(err)
		}
		core, err := new(types.Config).Check("core", fset, files, nil)
		must(err)
		for _, name := range []string{"VisibleBatch", "Open", "SessionsOnly", "AsSessionsOnly", "SequencerOf",
			"GuardListerOf"} {
			if got := core.Scope().Lookup(name) != nil; got != want {
				t.Errorf("%s exists: %v, want %v in\n%s", name, got, want, source)
			}
		}
	}
}
