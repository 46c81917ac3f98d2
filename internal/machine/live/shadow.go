package live

import (
	"math/bits"
	"unsafe"

	"xidlab/internal/evidence"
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

// A sync.Map is a hash trie with a mutex in each node. It has about one node for entriesPerNode.
const entriesPerNode, maxNodes = 4, 1024

type trieNode struct {
	line machine.Line
	lock machine.Mutex
}

// SyncMap charges an operation on a key of the sync.Map at p, which has that many entries.
func SyncMap(p unsafe.Pointer, entries int, hash uint64, write bool) {
	Map(p, false, "a sync.Map")
	c := running()
	if c == nil {
		return
	}
	nodes := min(1<<bits.Len(uint(entries/entriesPerNode/2)), maxNodes)
	node := &Shadow[[maxNodes]trieNode](p)[hash%uint64(nodes)]
	node.lock.At = current.placeOf(p)
	node.lock.At.Line = &node.line
	if c.Load(node.lock.At, true); write {
		node.lock.Lock(c)
		c.Work(&evidence.Work{Alloc: 1}) // the entry
		c.Update(node.lock.At)
		node.lock.Unlock(c)
	}
}
