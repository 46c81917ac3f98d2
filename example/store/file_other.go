//go:build !(linux || darwin || dragonfly || freebsd || netbsd || openbsd)

package store

import (
	"io/fs"
	"os"
)

// The standard library has no flock on these systems, so the user must keep a second store from the log. A checkpoint
// gives the log the owner of a new file.

const canLock = false

func lock(*os.File) error { return nil }

func unlock(*os.File) error { return nil }

func keepOwner(*os.File, fs.FileInfo) {}
