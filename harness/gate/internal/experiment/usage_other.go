//go:build !linux

package experiment

import (
	"errors"
	"os/exec"
	"time"
)

// start starts the process; on this system it cannot be pinned.
func start(cmd *exec.Cmd, cpus []int) error {
	if len(cpus) > 0 {
		return errors.ErrUnsupported
	}
	return cmd.Start()
}

// await is Unknown on this system.
func await(pid int) (runDelay time.Duration) { return Unknown }

// readCounters knows nothing on this system.
func readCounters([]int) counters { return counters{} }
