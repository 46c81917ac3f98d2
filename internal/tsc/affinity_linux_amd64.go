package tsc

import (
	"fmt"
	"runtime"
	"syscall"
	"unsafe"
)

// A cpuSet is an affinity mask of the largest size that Linux supports.
type cpuSet [8192 / 64]uint64

// The mask is read at start-up, because the program may later pin any of its threads.
var allowedAtStart, errAtStart = affinity()

// affinity returns the mask of the calling thread.
func affinity() (set cpuSet, err error) {
	err = set.call(syscall.SYS_SCHED_GETAFFINITY)
	return set, err
}

// call gets or sets the mask of the calling thread.
func (s *cpuSet) call(trap uintptr) error {
	if _, _, errno := syscall.Syscall(trap, 0, unsafe.Sizeof(*s), uintptr(unsafe.Pointer(s))); errno != 0 {
		return errno
	}
	return nil
}

func (s *cpuSet) members() (cpus []int) {
	for cpu := range 64 * len(s) {
		if s[cpu/64]>>(cpu%64)&1 != 0 {
			cpus = append(cpus, cpu)
		}
	}
	return cpus
}

// runOn implements machine.runOn. If it cannot restore the thread's mask, the goroutine
// stays locked, so that the thread ends with it.
func runOn(cpu int, f func(read func() uint64)) error {
	runtime.LockOSThread()
	before, err := affinity()
	if err == nil {
		var only cpuSet
		only[cpu/64] = 1 << (cpu % 64)
		err = only.call(syscall.SYS_SCHED_SETAFFINITY)
	}
	if err != nil {
		runtime.UnlockOSThread()
		return fmt.Errorf("pin a thread to CPU %d: %w", cpu, err)
	}
	f(read)
	if before.call(syscall.SYS_SCHED_SETAFFINITY) == nil {
		runtime.UnlockOSThread()
	}
	return nil
}
