//go:build unix

package atomicfile

import (
	"os"

	"golang.org/x/sys/unix"
)

// TryLock takes an open file, until it is closed or the process ends. It fails if another process has it.
func TryLock(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) }
