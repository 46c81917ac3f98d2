package tsc

import (
	"fmt"
	"os"
	"runtime"
	"time"
)

// read and cpuid are in assembly.
func read() uint64

func cpuid(leaf uint32) (r cpuidResult)

var (
	thisProcessor = identify(cpuid)

	// readFence selects the instructions of read. Supported reports the error.
	readFence, _ = thisProcessor.fence()
)

// timeLimit ends a check on a machine that is too busy or too large for it.
const timeLimit = 3 * time.Second

// Supported returns why the processor or the kernel rules the counter out, or nil. Unlike
// [Check], it measures nothing: the counters of two CPUs may still differ.
func Supported() error {
	sources, err := os.ReadFile(clockSourcesFile)
	return supported(thisProcessor, sources, err)
}

// thisMachine returns the machine to measure, unless its counter is not supported.
func thisMachine() (machine, error) {
	if err := Supported(); err != nil {
		return machine{}, err
	}
	if errAtStart != nil {
		return machine{}, fmt.Errorf("read the allowed CPUs: %w", errAtStart)
	}
	deadline := time.Now().Add(timeLimit)
	return machine{
		cpus:    allowedAtStart.members(),
		threads: runtime.GOMAXPROCS(0),
		runOn:   runOn,
		expired: func() bool { return time.Now().After(deadline) },
	}, nil
}
