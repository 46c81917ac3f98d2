package gate

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"xidlab/internal/gotool"
)

// loadOverlay reads the tree's overlay, if it has one.
func (t *tree) loadOverlay() error {
	file := t.flags.Last("overlay")
	if file == "" {
		return nil
	}
	var overlay gotool.Overlay
	data, err := os.ReadFile(absoluteIn(t.dir, file))
	if err == nil {
		err = json.Unmarshal(data, &overlay)
	}
	if err != nil {
		return t.failure("", fmt.Errorf("-overlay in GOFLAGS: %w", err))
	}
	t.overlay = map[string]string{}
	for from, to := range overlay.Replace {
		t.overlay[absoluteIn(t.dir, from)] = to
	}
	return nil
}

// source returns the file that the go tool reads for a file of a package.
func (t *tree) source(dir, name string) string {
	file := absoluteIn(dir, name)
	if to := t.overlay[file]; to != "" {
		return absoluteIn(t.dir, to)
	}
	return file
}

// addedTest is the file name of a source in Options.Tests.
const addedTest = "xbench_test.go"

// replaceTests applies Options.Tests to one side. A package that the side lacks stays absent.
func (e *Experiment) replaceTests(side Side) error {
	if len(e.Tests) == 0 {
		return nil
	}
	t := e.trees[side]
	overlay := gotool.Overlay{Replace: map[string]string{}}
	maps.Copy(overlay.Replace, t.overlay)
	files := map[string][]byte{}
	for dir, source := range e.Tests {
		if c := t.checkout; c != nil {
			dir = c.relocate(c.top, dir)
			if _, ok := below(c.top, dir); !ok {
				return fmt.Errorf("%s is outside this repository, so the base has no version of it: run the gate in its own repository", dir)
			}
		}
		names, _ := fs.Glob(os.DirFS(dir), "*.go") // the pattern is valid
		for _, name := range names {
			if isTestFile(name) {
				overlay.Replace[filepath.Join(dir, name)] = ""
			} else {
				files[filepath.Join(dir, addedTest)] = source
			}
		}
	}
	file, err := overlay.Write(filepath.Join(e.bin(), fmt.Sprint("overlay", int(side))), files)
	if err != nil {
		return &EnvironmentError{err}
	}
	t.overlay, t.overlayFlags = overlay.Replace, gotool.Flags{"-overlay=" + file}
	return nil
}
