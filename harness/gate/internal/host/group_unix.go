//go:build unix

package host

import (
	"crypto/rand"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"syscall"
)

// A Group is a process group that cannot outlive the gate, even if that gets SIGKILL.
//
// Its leader is a shell that reads a pipe, whose other end only the gate holds. The kernel closes that end when the gate
// ends in any way, and the shell then kills its group. The leader also keeps the group's number from being reused.
type Group struct {
	leader *exec.Cmd
	pipe   io.WriteCloser
	marked bool // see [Group.Mark]

	mu    sync.Mutex
	ended bool // the leader was collected, so the number may belong to another group
}

// The leader ignores the signals with which a script ends its own jobs. Its empty line says that it is ready. It
// reads at most one line, the variable of [Group.Mark]. Only Linux shows the variables of other processes.
const leaderScript = `trap '' HUP INT TERM; echo
if read mark; then
	read end
	for file in $(grep -lsF -e "$mark" /proc/[0-9]*/environ); do
		file=${file#/proc/}
		kill -s KILL "${file%/environ}"
	done
fi
kill -s KILL 0`

// NewGroup starts a group for the command, which the end of the command's context kills. The caller must call
// [Group.Kill] or [Group.Release].
func NewGroup(cmd *exec.Cmd) (*Group, error) {
	g := &Group{leader: exec.Command("/bin/sh", "-c", leaderScript)}
	g.leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := g.startLeader(); err != nil {
		return nil, &Error{Err: fmt.Errorf("cannot start a process group: %w", err)}
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: g.leader.Process.Pid}
	cmd.Cancel = func() error {
		g.Kill()
		return cmd.Process.Kill() // it may have left the group
	}
	return g, nil
}

func (g *Group) startLeader() error {
	ready, err := g.leader.StdoutPipe()
	if err != nil {
		return err
	}
	if g.pipe, err = g.leader.StdinPipe(); err != nil {
		return err
	}
	if err := g.leader.Start(); err != nil {
		return err
	}
	if _, err = io.ReadFull(ready, make([]byte, 1)); err != nil {
		g.Release()
	}
	return err
}

// Mark extends the group to the descendants of cmd that leave it, as timeout and daemons do. They are found by a variable
// that they inherit, whose name is random. Call it before cmd starts.
func (g *Group) Mark(cmd *exec.Cmd) error {
	variable := "XBENCH_GROUP_" + rand.Text() + "=1"
	cmd.Env, g.marked = append(cmd.Environ(), variable), true
	if _, err := fmt.Fprintln(g.pipe, variable); err != nil {
		return &Error{Err: fmt.Errorf("cannot start a process group: %w", err)}
	}
	return nil
}

// Kill ends all processes of the group. It has no effect on a nil Group, or after Kill or Release.
func (g *Group) Kill() { g.end(true) }

// Release lets the processes that are still in the group run on.
func (g *Group) Release() { g.end(false) }

func (g *Group) end(members bool) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ended {
		return
	}
	g.ended = true
	target := g.leader.Process.Pid
	if members {
		target = -target
	}
	if members && g.marked {
		_ = g.pipe.Close() // the leader does the rest, as if the gate had ended
	} else {
		_ = syscall.Kill(target, syscall.SIGKILL) // they may have ended already
	}
	_ = g.leader.Wait() // it reports that signal
}
