//go:build !linux

package affinity

import (
	"errors"
	"fmt"
	"runtime"
)

// Thread is not supported on this system. The error wraps [errors.ErrUnsupported].
func Thread(cpu int) (*Pin, error) {
	return nil, fmt.Errorf("pin to CPU %d: %s offers no thread affinity; run unpinned: %w", cpu, runtime.GOOS, errors.ErrUnsupported)
}

// Verify is not supported on this system, which cannot pin threads.
func (p *Pin) Verify() error {
	return fmt.Errorf("verify pin to CPU %d: %w", p.cpu, errors.ErrUnsupported)
}

// Allowed is not supported on this system. The error wraps [errors.ErrUnsupported].
func Allowed() ([]int, error) {
	return nil, fmt.Errorf("read the allowed CPUs: %s does not report them: %w", runtime.GOOS, errors.ErrUnsupported)
}
