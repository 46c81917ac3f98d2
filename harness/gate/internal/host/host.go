// Package host has the helpers for files and processes that the parts of the gate share.
package host

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// An Error reports that this machine lacks something that the gate needs, or does not permit an
// action.
type Error struct{ Err error }

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// PipeDelay limits the wait for output that a command's background children keep open.
const PipeDelay = 5 * time.Second

// Exists reports whether the path leads to a file or folder.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Resolved returns the path without symbolic links, or unchanged if it does not exist.
func Resolved(path string) string {
	if r, err := filepath.EvalSymlinks(path); err == nil {
		return r
	}
	return path
}

// Below returns path relative to dir, and whether it is dir or lies in it.
func Below(dir, path string) (string, bool) {
	at, err := filepath.Rel(dir, path)
	return at, err == nil && filepath.IsLocal(at)
}

// AbsoluteIn returns the absolute form of a path that may be relative to dir.
func AbsoluteIn(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

// FindUp returns the named file that Go would find from dir upward to top, or "".
func FindUp(name, dir, top string) string {
	for {
		if file := filepath.Join(dir, name); Exists(file) {
			return file
		}
		parent := filepath.Dir(dir)
		if Resolved(dir) == Resolved(top) || parent == dir {
			return ""
		}
		dir = parent
	}
}

// HashFile writes the content of a file to h.
func HashFile(h io.Writer, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(h, f)
	return err
}

// HashFolder writes the names and contents of the files below a folder to h. A missing folder has none.
func HashFolder(h io.Writer, dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if path == dir && errors.Is(err, fs.ErrNotExist) {
			return fs.SkipAll
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		at, _ := Below(dir, path)
		fmt.Fprintln(h, at)
		return HashFile(h, path)
	})
}

// Run runs a command in a [Group].
func Run(cmd *exec.Cmd) error {
	group, err := NewGroup(cmd)
	if err != nil {
		return err
	}
	defer group.Release()
	return cmd.Run()
}
