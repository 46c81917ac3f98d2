//go:build !linux || !amd64

package tsc

import (
	"fmt"
	"runtime"
)

func read() uint64 { panic("tsc: Read without a successful Check") }

// Supported returns why the counter cannot be used on this platform.
func Supported() error {
	return fmt.Errorf("the time stamp counter is supported on linux/amd64, not on %s/%s", runtime.GOOS, runtime.GOARCH)
}

func thisMachine() (machine, error) { return machine{}, Supported() }
