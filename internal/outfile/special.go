package outfile

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// isStream reports whether path passes on what is written to it, so that a write cannot destroy anything.
func isStream(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	return info.Mode()&(fs.ModeCharDevice|fs.ModeNamedPipe) != 0 || standardStream(path) != nil
}

// IsStdout reports whether an output at path goes to the standard output. The command's own text must not go there too.
func IsStdout(path string) bool { return standardStream(path) == os.Stdout }

// standardStream returns the standard output or error if path is a link to it, as /dev/stdout is, and otherwise nil.
// A shell may have redirected it to a regular file. A new descriptor for that file would have an offset of its own.
func standardStream(path string) *os.File {
	link, err := os.Lstat(path)
	if err != nil || link.Mode().IsRegular() {
		return nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		open, err := f.Stat()
		if err == nil && os.SameFile(info, open) {
			return f
		}
	}
	return nil
}

// A leftOpen is a standard stream, which the process still needs after an output has ended.
type leftOpen struct{ io.Writer }

func (leftOpen) Close() error { return nil }

// target follows symbolic links to a file, which need not exist. It returns path itself if the links form a cycle.
func target(path string) string {
	const mostLinks = 40
	at := path
	for range mostLinks {
		next, err := os.Readlink(at)
		if err != nil {
			return at
		}
		if !filepath.IsAbs(next) {
			folder, _ := filepath.Split(at)
			next = folder + next // filepath.Join would resolve ".." without regard to links
		}
		folder, name := filepath.Split(next)
		resolved, err := filepath.EvalSymlinks(folder)
		if err != nil {
			return next
		}
		at = filepath.Join(resolved, name)
	}
	return path
}
