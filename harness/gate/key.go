package gate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// Key returns a string that identifies the experiment. It depends on the settings and on the exact
// content of what is measured, including test data.
func (e *Experiment) Key() (string, error) {
	h := xxhash.New()
	fmt.Fprintln(h, e.Rule, e.Slice, e.Disturbed, e.CPUs, e.First, e.Confirm, e.Benchmarks, e.Commit)
	if len(e.testArgs)+len(e.Better) > 0 {
		fmt.Fprintln(h, e.testArgs, e.Better)
	}
	for _, s := range slices.Sorted(slices.Values(environment())) {
		if strings.HasPrefix(s, "GO") { // GOGC, GODEBUG, ...
			fmt.Fprintln(h, s)
		}
	}
	for _, p := range e.packages {
		for side, pkg := range p.sides {
			if pkg.path == "" || pkg.broken != nil {
				continue
			}
			f, err := os.Open(e.binary(Side(side), p.path, e.First[0]).Path)
			if err == nil {
				_, err = io.Copy(h, f)
				err = cmp.Or(err, f.Close())
			}
			if err == nil {
				err = hashFolder(h, filepath.Join(pkg.dir, "testdata"))
			}
			if err != nil {
				return "", &EnvironmentError{err}
			}
		}
	}
	return strconv.FormatUint(h.Sum64(), 16), nil
}

// hashFolder adds the files below the folder, if it is there.
func hashFolder(h io.Writer, dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if path == dir && errors.Is(err, fs.ErrNotExist) {
			return fs.SkipAll
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		at, _ := filepath.Rel(dir, path) // it is below
		fmt.Fprintln(h, at)
		_, err = io.Copy(h, f)
		return err
	})
}
