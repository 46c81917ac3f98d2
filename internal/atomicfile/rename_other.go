//go:build !windows

package atomicfile

import (
	"os"
	"time"
)

// rename never waits on this system, where an open file can be replaced.
func rename(from, to string, _ func(time.Duration)) error { return os.Rename(from, to) }
