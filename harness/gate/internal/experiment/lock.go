package experiment

import (
	"errors"
	"os"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/atomicfile"
)

// lock takes the file, until unlock is called or the process ends. Outside Unix it excludes nobody.
func lock(file string) (unlock func(), err error) {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return nil, &host.Error{Err: err}
	}
	if err := atomicfile.TryLock(f); err != nil && !errors.Is(err, errors.ErrUnsupported) {
		f.Close()
		return nil, &host.Error{Err: errors.New("another xbench gate is running in this working tree: wait for it to end")}
	}
	return func() { f.Close() }, nil
}
