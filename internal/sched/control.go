package sched

import (
	"fmt"
	"reflect"
	"unsafe"
)

// controlled is the state of instrumented code, from the setup of one execution to that of
// the next, or for the life of a Pacer. Instrumented types keep their standard sizes, so
// they have no header and are identified by address. The keys keep the memory alive, so no
// address is reused.
var controlled struct {
	shadows map[shadowKey]any
	held    int // holders of all ShadowLocks
	ticks   int // instrumented accesses outside the threads
	selects int // see chooseFairly
	draws   int // calls of Draw outside the threads
	counter counter
	time    logicalTime
	starts  header // of goroutines

	detailed bool           // the execution is for a report; this also holds in its setup and end
	made     map[string]int // the channels of such an execution, by name

	sequential
}

type shadowKey struct {
	address unsafe.Pointer
	kind    unsafe.Pointer // the shadow's type, which hashes faster than an interface
}

// Control extends an exploration until release is called, for code that uses a program's
// state before or after [Explore] or [Replay]. Calls may nest.
func Control() (release func()) {
	if explorations.Add(1) == 1 {
		forgetGlobals()
	}
	return func() {
		// The deferred calls of the goroutines that end here must not reach real locks and channels.
		if explorations.Load() == 1 {
			resetControlled()
		}
		explorations.Add(-1)
	}
}

// Controlled reports whether an exploration or a Pacer runs one thread at a time.
func Controlled() bool { return explorations.Load() > 0 || pacing.Load() != nil }

// Reset ends the goroutines of the last execution and restores the package-level variables, as the
// start of the next one would.
func Reset() { resetControlled() }

func resetControlled() {
	stopGoroutines()
	controlled.sequential, controlled.time = sequential{}, logicalTime{}
	clear(controlled.shadows)
	controlled.held, controlled.ticks, controlled.selects, controlled.draws = 0, 0, 0, 0
	controlled.detailed, controlled.made = false, nil
	controlled.counter = counter{highest: CounterSkew}
	restoreGlobals()
}

// Shadow returns the T that belongs to an address. It is zero when an execution's setup
// begins. Shadow returns nil unless the process is [Controlled].
func Shadow[T any](address unsafe.Pointer) *T {
	if !Controlled() {
		return nil
	}
	key := shadowKey{address, reflect.ValueOf(reflect.TypeFor[T]()).UnsafePointer()}
	s, ok := controlled.shadows[key].(*T)
	if !ok {
		if controlled.shadows == nil {
			controlled.shadows = map[shadowKey]any{}
		}
		s = new(T)
		controlled.shadows[key] = s
	}
	return s
}

const (
	pauseTicks  = 1 << 18 // a thread with this many accesses between steps may be polling plain memory
	threadTicks = 1 << 22 // the limit between steps
	setupTicks  = 1 << 26 // the limit outside the threads, where tables are initialized
)

// tick precedes each access of instrumented code, and breaks loops that take no step. It
// returns the execution if the caller is one of its threads.
func tick() *Execution {
	x := running.Load()
	switch {
	case x == nil:
		if Controlled() {
			controlled.ticks++
			checkTicks(controlled.ticks, setupTicks)
		}
	case x.unwinding:
		panic(unwind{}) // again: the code has recovered, or could spin in a deferred call
	default:
		t := x.cur
		if t.ticks++; t.ticks%pauseTicks == 0 {
			if x.failure != nil {
				panic(unwind{})
			}
			checkTicks(t.ticks, threadTicks)
			Pause()
			return running.Load() // a goroutine may have outlived x
		}
	}
	return x
}

// Iterate counts a round of a loop that has no instrumented access.
func Iterate() { tick() }

func checkTicks(n, limit int) {
	if n >= limit {
		panic(Undecided(fmt.Sprintf("%s still runs after %d memory accesses: end the loop, or use smaller sizes", Where(), n)))
	}
}

// Where returns the function and line of the program's code that is running or panicking.
func Where() string { return caller().where }
