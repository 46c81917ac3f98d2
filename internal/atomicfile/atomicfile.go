// Package atomicfile writes files atomically, so that readers never see a partial file.
package atomicfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Write replaces the file atomically: it writes, syncs and renames a temporary file in the same
// folder. After an error the file is unchanged. Windows cannot replace an open file, so there Write
// waits up to two seconds for a reader to close it.
func Write(path string, data []byte) error {
	return WritePerm(path, 0o644, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// WritePerm is [Write] for a file with the permissions perm, whose content may be too large to be held in memory.
// w is not buffered. Only its owner can read the temporary file.
func WritePerm(path string, perm fs.FileMode, write func(w io.Writer) error) (err error) {
	defer func() {
		if err != nil {
			if at := new(fs.PathError); errors.As(err, &at) {
				err = at.Err // the temporary file's name says nothing to anybody
			}
			err = fmt.Errorf("write %s: %w; any existing file is unchanged", path, err)
		}
	}()
	dir := filepath.Dir(path)
	f, err := os.CreateTemp(dir, "."+filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(f.Name())
		}
	}()
	err = write(f)
	if err == nil {
		err = f.Chmod(perm) // CreateTemp keeps others out
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err = rename(f.Name(), path, time.Sleep); err != nil {
		return err
	}
	return syncDir(dir)
}

// syncDir makes a rename survive a power cut. Some file systems cannot sync a
// folder; that is not an error, as the rename itself has taken place.
func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return nil
	}
	_ = d.Sync()
	return d.Close()
}
