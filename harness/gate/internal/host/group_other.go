//go:build !unix

package host

import "os/exec"

// A Group holds no process on this system.
type Group struct{}

// NewGroup does nothing on this system.
func NewGroup(*exec.Cmd) (*Group, error) { return nil, nil }

// Kill does nothing on this system.
func (*Group) Kill() {}

// Release does nothing on this system.
func (*Group) Release() {}

// Mark does nothing on this system.
func (*Group) Mark(*exec.Cmd) error { return nil }
