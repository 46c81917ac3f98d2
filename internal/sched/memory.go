package sched

import (
	"bytes"
	"fmt"
	"unsafe"
)

// memory applies the vector-clock check of [Cell] to byte ranges.
//
// It keeps the accesses of the threads by block of 64 bytes. An access replaces an earlier
// one of the same thread and mode whose bytes it covers: whatever races with the earlier
// access from now on also races with the later one.
type memory struct {
	blocks   map[uintptr]int // 1 + the index of the block's first access
	accesses []memoryAccess
	loans    []loan
	edges    map[any]clock // see Release
}

const blockSize = 64

type memoryAccess struct {
	address        unsafe.Pointer // keeps the memory from being reused
	site           string
	bytes          uint64 // of the block, a bit each
	next           int    // as in memory.blocks
	thread         int
	epoch          uint16 // the thread's own component of its synchronization clock
	writes, atomic bool
}

func (x *Execution) describe(a *memoryAccess) string {
	verb := "reads"
	if a.writes {
		verb = "writes"
	}
	return fmt.Sprintf("%c %s %s", 'A'+x.lane(a.thread), verb, a.site)
}

func (m *memory) reset() {
	clear(m.blocks)
	clear(m.edges)
	clear(m.accesses)
	m.accesses, m.loans = m.accesses[:0], m.loans[:0]
}

// tracedTicks limits the accesses between two steps for which a report walks the stack.
const tracedTicks = 1 << 12

// Plain checks a plain access of size bytes for data races. It is not a step. site names the
// expression and its line.
func Plain(address unsafe.Pointer, size uintptr, writes bool, site string) {
	if x := tick(); x != nil && address != nil {
		if x.detailed && x.failure == nil && x.cur.ticks < tracedTicks {
			site += viaManager()
		}
		x.plain(address, size, writes, site)
	}
}

func (x *Execution) plain(address unsafe.Pointer, size uintptr, writes bool, site string) {
	x.touch(memoryAccess{address: address, site: site, epoch: x.cur.sync[x.cur.id], writes: writes}, size)
}

func (x *Execution) touch(a memoryAccess, size uintptr) {
	if x.failure != nil {
		return
	}
	if x.memory.blocks == nil {
		x.memory.blocks = map[uintptr]int{}
	}
	a.thread = x.cur.id
	for at, end := uintptr(a.address), uintptr(a.address)+size; at < end; {
		n := min(end-at, blockSize-at%blockSize)
		a.bytes = (1<<n - 1) << (at % blockSize)
		x.touchBlock(at/blockSize, a)
		at += n
	}
}

func (x *Execution) touchBlock(block uintptr, a memoryAccess) {
	m, replaced := &x.memory, false
	for i := m.blocks[block]; i > 0; i = m.accesses[i-1].next {
		switch old := &m.accesses[i-1]; {
		case old.bytes&a.bytes == 0:
		case old.thread == a.thread:
			if old.writes == a.writes && old.atomic == a.atomic && old.bytes&^a.bytes == 0 {
				old.bytes, old.epoch, old.site, replaced = a.bytes, a.epoch, a.site, true
			}
		case old.atomic && a.atomic, !old.writes && !a.writes:
		case old.epoch > x.cur.sync[old.thread]:
			x.fail(DataRace, x.cur, x.describe(old)+", "+x.describe(&a)+", without synchronization")
		}
	}
	if !replaced {
		a.next = m.blocks[block]
		m.accesses = append(m.accesses, a)
		m.blocks[block] = len(m.accesses)
	}
}

// A loan is memory that the current thread has passed to uninstrumented code. No other
// thread runs, and the thread's clock stays the same, until its next step. So a byte that
// has changed by then was written by this thread at this time.
type loan struct {
	address unsafe.Pointer
	before  []byte
	site    string
}

const maxLoans = 16

func bytesAt(address unsafe.Pointer, size uintptr) []byte {
	return unsafe.Slice((*byte)(address), size)
}

// Lend checks, as plain writes, the changes of size bytes up to the thread's next step.
func Lend(address unsafe.Pointer, size uintptr, site string) {
	if x := tick(); x != nil && address != nil {
		if len(x.memory.loans) == maxLoans {
			x.endLoans()
		}
		x.memory.loans = append(x.memory.loans, loan{address, bytes.Clone(bytesAt(address, size)), site})
	}
}

func (x *Execution) endLoans() {
	for _, l := range x.memory.loans {
		for i, b := range bytesAt(l.address, uintptr(len(l.before))) {
			if b != l.before[i] {
				x.plain(unsafe.Add(l.address, i), 1, true, l.site)
			}
		}
	}
	x.memory.loans = x.memory.loans[:0]
}

// Release makes the current thread's accesses so far happen before those that follow a
// later [Acquire] of the same key. The two calls must belong to dependent steps.
func Release[K comparable](key K) {
	if x := tick(); x != nil {
		if x.memory.edges == nil {
			x.memory.edges = map[any]clock{}
		}
		c := x.memory.edges[key]
		c.join(&x.cur.sync)
		x.memory.edges[key] = c
		x.cur.sync[x.cur.id]++
	}
}

// Acquire is the counterpart of [Release].
func Acquire[K comparable](key K) {
	if x := tick(); x != nil {
		c := x.memory.edges[key]
		x.cur.sync.join(&c)
	}
}

// Site returns " in " and [Where] if the execution is for a report, and otherwise "".
func Site() string { return here(" in ") }
