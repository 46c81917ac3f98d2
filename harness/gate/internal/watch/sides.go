// Package watch finds out which files of a tree a process opens, and whether another tree has the same ones.
package watch

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
)

// Sides are the base and the working tree, in that order.
type Sides struct {
	// Trees has the sides on which a process must run to show every difference that it can meet, by their indexes.
	Trees map[int]*Tree

	tops  [2]string
	equal map[string]bool // the names that Same has found equal
}

// NewSides watches the working tree. Opening a missing file leaves no record, so it also watches the base if that has
// a file which the working tree lacks. The caller must close the result.
func NewSides(tops [2]string) (*Sides, error) {
	s := &Sides{Trees: map[int]*Tree{}, tops: tops, equal: map[string]bool{}}
	watched := []int{1}
	if s.baseHasMore() {
		watched = append(watched, 0)
	}
	for _, side := range watched {
		if err := s.watch(side); err != nil {
			s.Close()
			return nil, err
		}
	}
	return s, nil
}

func (s *Sides) watch(side int) error {
	tree, err := newTree(s.tops[side])
	if err != nil {
		return err
	}
	s.Trees[side] = tree
	for _, link := range tree.links {
		if s.Same(link) {
			continue
		}
		if err := tree.follow(link); err != nil {
			return err
		}
	}
	return nil
}

// baseHasMore reports whether some name may lead to a file on the base, and to none in the working tree. It reads the
// trees themselves, because git can be told to overlook a file or a submodule.
func (s *Sides) baseHasMore() bool {
	return fs.WalkDir(os.DirFS(s.tops[0]), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && entry.Name() == ".git" {
			return fs.SkipDir
		}
		other, err := os.Lstat(filepath.Join(s.tops[1], name))
		if err == nil && name != "." && (other.Mode().Type() != entry.Type() || entry.Type() == fs.ModeSymlink && !s.Same(name)) {
			return fs.ErrNotExist
		}
		return err
	}) != nil
}

// Close ends the watch.
func (s *Sides) Close() {
	for _, tree := range s.Trees {
		tree.close()
	}
}

// Same reports whether the sides have an equal file, folder or symbolic link of that name. Folders are equal if they list
// the same names, types and sizes. What cannot be read is not equal.
func (s *Sides) Same(name string) bool {
	if !s.equal[name] {
		a, errA := checksum(filepath.Join(s.tops[0], name))
		b, errB := checksum(filepath.Join(s.tops[1], name))
		s.equal[name] = errA == nil && errB == nil && a == b
	}
	return s.equal[name]
}

func checksum(file string) (uint64, error) {
	info, err := os.Lstat(file)
	if err != nil {
		return 0, err
	}
	h := xxhash.New()
	fmt.Fprintln(h, summary(info))
	switch info.Mode().Type() {
	case 0:
		err = host.HashFile(h, file)
	case fs.ModeSymlink:
		var target string
		target, err = os.Readlink(file)
		fmt.Fprintln(h, target)
	case fs.ModeDir:
		err = hashEntries(h, file)
	default:
		err = fmt.Errorf("%s is a special file", file)
	}
	return h.Sum64(), err
}

func hashEntries(h *xxhash.Digest, folder string) error {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		info, err := entry.Info()
		if err != nil {
			return err
		}
		fmt.Fprintf(h, "%q %s\n", entry.Name(), summary(info))
	}
	return err
}

// summary has what git keeps of a file's metadata.
func summary(info fs.FileInfo) string {
	if info.IsDir() {
		return "folder"
	}
	return fmt.Sprint(info.Mode()&(fs.ModeType|0o100), info.Size())
}
