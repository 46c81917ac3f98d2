package build

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/tools/go/packages"

	"xidlab/internal/test/testfile"
)

func TestALibraryIsCopiedOnceAndWhole(t *testing.T) {
	from, cache := t.TempDir(), t.TempDir()
	library, to := &packages.Module{Dir: from, GoMod: filepath.Join(from, "go.mod")}, filepath.Join(cache, "library")
	testfile.Write(t, filepath.Join(from, "a.go"), "first")
	write := func(to string) error { return copyModule(to, library) }
	err := copyOnce(to, write)
	if left, _ := os.ReadDir(cache); err == nil || len(left) > 0 {
		t.Errorf("without a go.mod, the error is %v, and %v stays", err, left)
	}
	testfile.Write(t, library.GoMod, "module library")
	if err := copyOnce(to, write); err != nil {
		t.Fatal(err)
	}
	library.Dir = filepath.Join(from, "absent")
	if err := copyOnce(to, write); err != nil || testfile.Read(t, filepath.Join(to, "a.go")) != "first" {
		t.Errorf("the earlier copy is not used: %v", err)
	}
}
