// Package fileuse finds out which files of two copies of a repository are opened, and whether the
// copies differ in them.
package fileuse

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Trees are the tops of the two copies, without symbolic links. Names are relative to them.
type Trees [2]string

// Differs returns a name in which the copies differ, or "". A short run may open only the first of
// a series of files, so an opened file stands for its siblings with the same extension, and an
// opened folder for the files in it. What cannot be read counts as different.
func (t Trees) Differs(opened []string) string {
	seen := map[[2]string]bool{}
	for _, name := range opened {
		if !t.equal(name) {
			return name
		}
		dir, ext := filepath.Dir(name), filepath.Ext(name)
		if info, err := os.Lstat(filepath.Join(t[0], name)); err != nil {
			continue // a temporary file
		} else if info.IsDir() {
			dir, ext = name, "*"
		}
		if seen[[2]string{dir, ext}] {
			continue
		}
		seen[[2]string{dir, ext}] = true
		for _, sibling := range t.entries(dir) {
			if (ext == "*" || filepath.Ext(sibling) == ext) && !t.equal(sibling) {
				return sibling
			}
		}
	}
	return ""
}

// DiffersBelow returns a name in a folder, at any depth, in which the copies differ, or "".
func (t Trees) DiffersBelow(dir string) string {
	for _, name := range t.entries(dir) {
		if !t.equal(name) {
			return name
		}
		if info, err := os.Lstat(filepath.Join(t[0], name)); err == nil && info.IsDir() {
			if found := t.DiffersBelow(name); found != "" {
				return found
			}
		}
	}
	return ""
}

// entries returns the names that either copy has in a folder.
func (t Trees) entries(dir string) (names []string) {
	for _, top := range t {
		entries, _ := os.ReadDir(filepath.Join(top, dir)) // a missing folder has none
		for _, entry := range entries {
			if entry.Name() != ".git" {
				names = append(names, filepath.Join(dir, entry.Name()))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// equal compares files by content, and folders by where their name leads.
func (t Trees) equal(name string) bool {
	pathA, pathB := filepath.Join(t[0], name), filepath.Join(t[1], name)
	a, errA := os.Stat(pathA)
	b, errB := os.Stat(pathB)
	switch {
	case errA != nil || errB != nil:
		return errors.Is(errA, fs.ErrNotExist) && errors.Is(errB, fs.ErrNotExist)
	case os.SameFile(a, b):
		return true
	case a.IsDir() && b.IsDir():
		return target(t[0], name) == target(t[1], name)
	}
	return a.Mode().IsRegular() && b.Mode().IsRegular() && a.Size() == b.Size() && SameContent(pathA, pathB)
}

// target resolves a name. The result is relative if it stays within top.
func target(top, name string) string {
	path, err := filepath.EvalSymlinks(filepath.Join(top, name))
	if err != nil {
		return filepath.Join(top, name)
	}
	if rel, err := filepath.Rel(top, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return path
}

// SameContent reports whether both files can be read and are equal.
func SameContent(a, b string) bool {
	sum := checksum(a)
	return sum != nil && bytes.Equal(sum, checksum(b))
}

func checksum(file string) []byte {
	f, err := os.Open(file)
	if err != nil {
		return nil
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return nil
	}
	return h.Sum(nil)
}
