package live

import (
	"unsafe"

	"xidlab/internal/machine"
)

// A shadowKey names state that the simulation keeps for a variable, or for one core's part of it.
type shadowKey struct {
	variable unsafe.Pointer
	core     int
}

// Shadow returns the state of the variable at p in this simulation, zero at first. All calls
// for one p must use one T.
func Shadow[T any](p unsafe.Pointer) *T { return shadow[T](shadowKey{p, -1}) }

// PerCore is Shadow with separate state for each core.
func PerCore[T any](p unsafe.Pointer) *T { return shadow[T](shadowKey{p, Processor()}) }

func shadow[T any](key shadowKey) *T {
	state := (*T)(current.shadows[key])
	if state == nil {
		state = new(T)
		current.shadows[key] = unsafe.Pointer(state)
		current.machine.Allocate(unsafe.Sizeof(*state))
	}
	return state
}

// readerCountOffset is where sync.RWMutex has its counters, after a Mutex and two semaphores.
const readerCountOffset = 16

// Lock returns the calling core and the state of the Mutex or RWMutex at p. A Mutex uses only
// the field Writers.
func Lock(p unsafe.Pointer, readWrite bool) (*machine.Core, *machine.RWMutex) {
	l := Shadow[machine.RWMutex](p)
	if l.Writers.At.Line == nil {
		if l.Writers.At = current.placeOf(p); readWrite {
			l.At = current.placeOf(unsafe.Add(p, readerCountOffset))
		}
	}
	if c := running(); c != nil {
		return c, l
	}
	return current.outside, l
}

// trieNodes is the number of cache lines over which the writes of a sync.Map spread.
const trieNodes = 256

// SyncMap charges an operation on the sync.Map at p. A write updates one of many lines.
func SyncMap(p unsafe.Pointer, write bool) {
	Map(p, false, "a sync.Map")
	if c := running(); c != nil && write {
		nodes := Shadow[[trieNodes]machine.Line](p)
		place := current.placeOf(p)
		place.Line = &nodes[Draw()%trieNodes]
		c.Update(place)
		c.Update(place) // unlocks the node
	}
}
