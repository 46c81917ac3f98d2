package build

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/gotool"
)

// loadOverlay reads the tree's overlay, if it has one.
func (t *Tree) loadOverlay() error {
	file := t.flags.Last("overlay")
	if file == "" {
		return nil
	}
	var overlay gotool.Overlay
	data, err := os.ReadFile(host.AbsoluteIn(t.dir, file))
	if err == nil {
		err = json.Unmarshal(data, &overlay)
	}
	if err != nil {
		return t.unbuilt(fmt.Errorf("-overlay in GOFLAGS: %w", err))
	}
	t.overlay = map[string]string{}
	for from, to := range overlay.Replace {
		t.overlay[host.AbsoluteIn(t.dir, from)] = to
	}
	return nil
}

// source returns the file that the go tool reads for a file of a package.
func (t *Tree) source(dir, name string) string {
	file := host.AbsoluteIn(dir, name)
	if to := t.overlay[file]; to != "" {
		return host.AbsoluteIn(t.dir, to)
	}
	return file
}

// addedTest is the file name of a source in Config.Tests.
const addedTest = "xbench_test.go"

// replaceTests applies Config.Tests to one side. A package that the side lacks stays absent.
func (s *Sides) replaceTests(side int) error {
	if len(s.Tests) == 0 {
		return nil
	}
	t := s.Trees[side]
	var hidden []string
	files := map[string][]byte{}
	for dir, source := range s.Tests {
		if c := t.checkout; c != nil {
			dir = c.Relocate(c.Top, dir)
			if _, ok := host.Below(c.Top, dir); !ok {
				return fmt.Errorf("%s is outside this repository, so the base has no version of it: run the gate in its own repository", dir)
			}
		}
		names, _ := fs.Glob(os.DirFS(dir), "*.go") // the pattern is valid
		for _, name := range names {
			if isTestFile(name) {
				hidden = append(hidden, filepath.Join(dir, name))
			} else {
				files[filepath.Join(dir, addedTest)] = source
			}
		}
	}
	return t.addFiles("tests", files, hidden)
}

// addFiles extends the tree's overlay, and keeps the contents in a scratch folder of that name.
func (t *Tree) addFiles(folder string, files map[string][]byte, hidden []string) error {
	overlay := gotool.Overlay{Replace: map[string]string{}}
	maps.Copy(overlay.Replace, t.overlay)
	for _, file := range hidden {
		overlay.Replace[file] = ""
	}
	file, err := overlay.Write(filepath.Join(t.scratch, folder), files)
	if err != nil {
		return &host.Error{Err: err}
	}
	t.overlay, t.overlayFlags = overlay.Replace, gotool.Flags{"-overlay=" + file}
	return nil
}
