//go:build amd64 && !sim && !race && !invariants

package sharded

import (
	"testing"
	"unsafe"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

// TestRequestFitsIntoANewStack checks that a goroutine for each request need not copy its stack.
func TestRequestFitsIntoANewStack(t *testing.T) {
	const requests = 1000
	moves := func(m core.Manager) (n int) {
		moved := make(chan bool)
		for range requests {
			go func() {
				var here byte
				before := uintptr(unsafe.Pointer(&here))
				x := m.Begin()
				g := m.(core.Retainer).Retain(x)
				_ = m.Commit(x)
				g.Release()
				moved <- uintptr(unsafe.Pointer(&here)) != before
			}()
			if <-moved {
				n++
			}
		}
		return n
	}
	// The runtime chooses the size of new stacks after each GC cycle, so one lock runs before and after.
	before, own, after := moves(rwmutex.New()), moves(NewShards(2)), moves(rwmutex.New())
	if own > max(before, after)+requests/10 {
		t.Errorf("%d goroutines have copied their stack, against %d and %d with rwmutex", own, before, after)
	}
}
