//go:build !linux

package limits

import (
	"errors"
	"fmt"
	"runtime"
)

// Confine is not supported on this system.
func Confine([]int) (undo func(), err error) {
	return nil, fmt.Errorf("set the CPU affinity on %s: %w", runtime.GOOS, errors.ErrUnsupported)
}

// Allowed returns nil on this system.
func Allowed() []int { return nil }
