package build

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/tools/go/packages"

	"xidlab/internal/atomicfile"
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

func TestOpenRemovesOnlyAbandonedFolders(t *testing.T) {
	temp := t.TempDir()
	open := func() *Module {
		m, err := Open(t.Context(), ".", "", "GOTMPDIR="+temp)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(m.Close)
		return m
	}
	busy, killed := open(), open()
	locks := !errors.Is(atomicfile.TryLock(killed.inUse), errors.ErrUnsupported)
	killed.inUse.Close()
	if open(); filepath.Dir(busy.temp) != temp || !isDir(busy.temp) || isDir(killed.temp) == locks {
		t.Errorf("%s exists: %v; %s exists: %v", busy.temp, isDir(busy.temp), killed.temp, isDir(killed.temp))
	}
}
