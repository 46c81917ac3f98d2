//go:build unix

package xidtest

import "syscall"

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func endGroup(leader int) { _ = syscall.Kill(-leader, syscall.SIGKILL) } // the group may be empty
