package build

import (
	"os"
	"path/filepath"
	"strings"

	"xidlab/internal/atomicfile"
	"xidlab/internal/revision"
)

// inUseFile lies in each temporary folder. It gets its name once its owner has locked it.
const inUseFile = "in-use"

// makeTemp makes the folder of the builds. It first removes those of processes that have ended without Close, as an
// interrupted go test does.
func (m *Module) makeTemp(parent string) (err error) {
	entries, _ := os.ReadDir(parent) // MkdirTemp reports what matters
	for _, e := range entries {
		if !e.IsDir() || !strings.HasPrefix(e.Name(), revision.BuildFolder) {
			continue
		}
		if f, err := os.Open(filepath.Join(parent, e.Name(), inUseFile)); err == nil {
			if atomicfile.TryLock(f) == nil {
				os.RemoveAll(filepath.Dir(f.Name()))
			}
			f.Close()
		}
	}
	if m.temp, err = os.MkdirTemp(parent, revision.BuildFolder); err != nil {
		return err
	}
	if m.inUse, err = os.CreateTemp(m.temp, ""); err == nil && atomicfile.TryLock(m.inUse) == nil {
		err = os.Rename(m.inUse.Name(), filepath.Join(m.temp, inUseFile))
	}
	return err
}

// Close removes the temporary files of the module's builds.
func (m *Module) Close() {
	m.inUse.Close()
	os.RemoveAll(m.temp)
}
