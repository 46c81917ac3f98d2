//go:build !unix

package host

import (
	"os/exec"
	"path/filepath"
)

// Detach does nothing on this system.
func Detach(*exec.Cmd) {}

// SameFileSystem reports whether both paths are on one volume.
func SameFileSystem(a, b string) bool { return filepath.VolumeName(a) == filepath.VolumeName(b) }

// MayExecute is always true on this system.
func MayExecute(string) bool { return true }
