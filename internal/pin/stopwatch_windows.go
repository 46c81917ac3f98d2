package pin

import (
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	kernel32       = windows.NewLazySystemDLL("kernel32.dll")
	queryCounter   = kernel32.NewProc("QueryPerformanceCounter")
	queryFrequency = kernel32.NewProc("QueryPerformanceFrequency")
)

// A stopwatch reads the performance counter, because time.Now advances in steps of up to 16 ms on Windows.
// hrtime.Now reads it too, but overflows after 15 minutes at the usual 10 MHz.
type stopwatch struct {
	origin       int64
	nanosPerTick float64
}

func startStopwatch() stopwatch {
	return stopwatch{query(queryCounter), 1e9 / float64(query(queryFrequency))}
}

func (s stopwatch) elapsed() time.Duration {
	return time.Duration(float64(query(queryCounter)-s.origin) * s.nanosPerTick)
}

// query calls a function that cannot fail. Unlike proc.Call, it does not allocate.
func query(proc *windows.LazyProc) (value int64) {
	syscall.SyscallN(proc.Addr(), uintptr(unsafe.Pointer(&value)))
	return value
}
