package tsc

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"
)

// read and cpuid are in assembly.
func read() uint64

func cpuid(leaf uint32) (eax, edx uint32)

// timeLimit ends a check on a machine that is too busy or too large for it.
const timeLimit = 3 * time.Second

// thisMachine returns the machine to measure, unless the processor or the kernel rules
// its counter out.
func thisMachine() (machine, error) {
	const extendedLeaves, powerLeaf, invariantBit = 0x80000000, 0x80000007, 1 << 8
	last, _ := cpuid(extendedLeaves)
	if _, features := cpuid(powerLeaf); last < powerLeaf || features&invariantBit == 0 {
		return machine{}, errors.New("the processor reports no invariant time stamp counter")
	}
	// The kernel drops a counter that it has seen drift. A listed one may still be skewed.
	sources, err := os.ReadFile("/sys/devices/system/clocksource/clocksource0/available_clocksource")
	if err == nil && !slices.Contains(strings.Fields(string(sources)), "tsc") {
		return machine{}, errors.New("the kernel has marked the time stamp counter as unstable")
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
