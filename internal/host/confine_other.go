//go:build !linux

package host

import (
	"errors"
	"fmt"
	"runtime"
)

// confine is not supported on this system.
func confine([]int) (undo func(), err error) {
	return nil, fmt.Errorf("set the CPU affinity on %s: %w", runtime.GOOS, errors.ErrUnsupported)
}

// Allowed returns nil on this system.
func Allowed() []int { return nil }
