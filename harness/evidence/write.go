package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"xidlab/harness/result"
	"xidlab/internal/atomicfile"
)

// Write writes f into the machine's folder under dir and returns its path. It sets Schema and replaces
// control characters with spaces. It never overwrites a file, even if two commands start in the same
// second. It returns an error if [Load] would reject f.
func (f *File) Write(dir string) (path string, err error) {
	f.Schema = Schema
	tidy(reflect.ValueOf(f).Elem())
	if err := f.check(); err != nil {
		return "", fmt.Errorf("save %s: %w", f.Kind, err)
	}
	raw, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		return "", fmt.Errorf("save %s: %w", f.Kind, err)
	}
	folder, err := result.Folder(dir, f.Env)
	if err != nil {
		return "", saveError(err)
	}
	for name := result.NameOf(f.Started, f.Kind); ; name.N++ {
		path = filepath.Join(folder, name.String()+".json")
		claim, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err == nil {
			if err = errors.Join(claim.Close(), atomicfile.Write(path, append(raw, '\n'))); err != nil {
				os.Remove(path) // an empty one would pass for a damaged one
			}
		}
		if err != nil {
			return "", saveError(err)
		}
		return path, nil
	}
}

func saveError(err error) error {
	return fmt.Errorf("results folder: %w; choose another one with -save", err)
}
