//go:build unix

package host

import (
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

// Detach gives the process a group of its own, which the end of the command's context kills. A child
// that died of the user's ^C would look like a benchmark that crashed.
func Detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}

// SameFileSystem reports whether both paths exist and are on one device.
func SameFileSystem(a, b string) bool {
	var x, y unix.Stat_t
	return unix.Stat(a, &x) == nil && unix.Stat(b, &y) == nil && x.Dev == y.Dev
}

// MayExecute reports whether a file's mode and the options of its file system allow it to run.
func MayExecute(file string) bool { return unix.Access(file, unix.X_OK) == nil }
