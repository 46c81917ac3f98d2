package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

var (
	errInUse  = errors.New("another store has this log open; close that one first")
	errNoFile = errors.New("this is not a regular file; give the path of the log itself")
)

// A folder is the place of a log. It stays the same if the process changes its working directory.
type folder struct {
	*os.Root
	name string // It names the log itself, and not a symbolic link to it.
}

// openFolder creates an empty log if there is none.
func openFolder(path string) (folder, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return folder{}, &fs.PathError{Op: "open", Path: path, Err: errNoFile}
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return folder{}, err
	}
	if err := file.Close(); err != nil {
		return folder{}, err
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return folder{}, err
	}
	root, err := os.OpenRoot(filepath.Dir(target))
	return folder{root, filepath.Base(target)}, err
}

// lockLog opens and locks the log.
func (f folder) lockLog() (*os.File, error) {
	file, err := f.OpenFile(f.name, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	err = lock(file)
	if err == nil {
		err = f.checkCurrent(file)
	}
	if err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}

// checkCurrent fails if another store has replaced file. That store then has unlocked file, but is still open.
func (f folder) checkCurrent(file *os.File) error {
	opened, err := file.Stat()
	if err != nil {
		return err
	}
	current, err := f.Stat(f.name)
	if err == nil && !os.SameFile(opened, current) {
		return errInUse
	}
	return err
}

// draftName names the file that a checkpoint writes before it replaces the log.
func (f folder) draftName() string { return f.name + ".next-checkpoint" }

func (f folder) removeDraft() error {
	if _, err := f.Lstat(f.draftName()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return f.Remove(f.draftName())
}

// syncsFolders is false where the system cannot sync a folder.
const syncsFolders = runtime.GOOS != "windows"

// syncNames makes a new name durable, by the given call.
func (f folder) syncNames(sync func(*os.File) error) error {
	if !syncsFolders {
		return nil
	}
	dir, err := f.Open(".")
	if err != nil {
		return err
	}
	defer dir.Close()
	return sync(dir)
}
