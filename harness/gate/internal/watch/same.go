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

// Same reports whether two trees have an equal file, folder or symbolic link of that name. Folders are equal if they list
// the same names, types and sizes. What cannot be read is not equal.
func Same(tops [2]string, name string) bool {
	a, errA := checksum(filepath.Join(tops[0], name))
	b, errB := checksum(filepath.Join(tops[1], name))
	return errA == nil && errB == nil && a == b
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
