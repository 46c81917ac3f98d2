//go:build !unix

package atomicfile

import (
	"errors"
	"os"
)

// TryLock is unsupported on this system.
func TryLock(*os.File) error { return errors.ErrUnsupported }
