//go:build !unix

package xidtest

import "syscall"

func ownGroup() *syscall.SysProcAttr { return nil }

func endGroup(int) {}
