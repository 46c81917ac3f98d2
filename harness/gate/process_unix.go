//go:build unix

package gate

import (
	"os/exec"
	"syscall"
)

// apart gives the process a group of its own: ^C is for us, and a child that died
// of it would look like a benchmark that crashed.
// The end of the command's context kills the whole group.
func apart(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
