//go:build unix

package experiment

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"

	"xidlab/harness/gate/internal/host"
)

// lock takes the file, until unlock is called or the process ends.
func lock(file string) (unlock func(), err error) {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return nil, &host.Error{Err: err}
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		f.Close()
		return nil, &host.Error{Err: errors.New("another xbench gate is running in this working tree: wait for it to end")}
	}
	return func() { f.Close() }, nil
}
