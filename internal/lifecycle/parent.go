package lifecycle

import (
	"os"
	"time"
)

// EndWithParent ends this process within a second of its parent. A killed parent cannot stop its children, and a
// manager that spins would run for ever. On Windows it has no effect.
func EndWithParent() {
	go func(parent int) {
		for os.Getppid() == parent {
			time.Sleep(time.Second)
		}
		os.Exit(130)
	}(os.Getppid())
}
