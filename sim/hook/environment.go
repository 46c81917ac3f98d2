package hook

import (
	"runtime"
	"time"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// Wait is inserted as the body of a loop that only polls one atomic variable or
// lock.
func Wait() { sched.Wait() }

// Iterate is inserted in a loop body that has no other hook, so that an endless loop can be
// stopped.
func Iterate() { sched.Iterate() }

// Gosched replaces runtime.Gosched.
func Gosched() {
	if live.Enabled {
		live.Yield()
	} else {
		sched.Pause()
	}
}

// Sleep replaces [time.Sleep]. Only virtual time passes.
func Sleep(d time.Duration) {
	if live.Enabled {
		live.Sleep(float64(max(d, 0)))
	} else {
		sched.Sleep(d)
	}
}

// NumCPU replaces runtime.NumCPU, so that a schedule replays on any machine.
func NumCPU() int {
	if live.Enabled {
		return live.Cores()
	}
	return 2
}

// GOMAXPROCS replaces runtime.GOMAXPROCS.
func GOMAXPROCS(int) int { return NumCPU() }

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}

func draw() uint64 {
	if live.Enabled {
		live.Work(0, 2)
		return live.Draw()
	}
	return sched.Draw()
}

// RandN replaces rand.N and the related functions that take an upper bound, such as
// rand.IntN.
func RandN[T integer](n T) T {
	if n <= 0 {
		panic("rand: the bound is not positive")
	}
	v := draw()
	if !live.Enabled && uint64(n) <= sched.DrawRange {
		v %= sched.DrawRange
	}
	return T(v % uint64(n))
}

// Rand replaces rand.Int and the related functions for other integer types.
func Rand[T integer]() T {
	v := T(draw())
	if v < 0 {
		low := uint64(sched.DrawRange - 1)
		v ^= T(^low)
	}
	return v
}

// RandFloat replaces rand.Float32 and rand.Float64.
func RandFloat[T float32 | float64]() T { return T(draw()>>40) / (1 << 24) }

// Refuse is inserted before a statement that the model checker cannot control. It ends the search without a verdict.
func Refuse(why string) { sched.Refuse(why) }

// Unchecked is inserted before a statement that uses code which is not rewritten.
func Unchecked(code string) { sched.UsesUnchecked(code) }

// Rewritten initializes a variable at the top of each file that is rewritten for the model checker. own tells the
// user's files from those of a library.
func Rewritten(own bool) bool {
	if sched.Instrument(); own {
		_, file, _, _ := runtime.Caller(1)
		sched.OwnFiles[file] = true
	}
	return true
}
