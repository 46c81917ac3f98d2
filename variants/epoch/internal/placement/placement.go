// Package placement spreads goroutines over cursors and guard slots, so that they rarely share a
// cache line. Any choice is correct: a collision costs only time.
package placement

import "xidlab/internal/sync"

// A Policy says how a goroutine selects its place.
type Policy bool

const (
	ByStack     Policy = false // a hash of the stack address: costs no call, but can collide
	ByProcessor Policy = true  // the id of the Go scheduler's P: running goroutines never collide
)

// Index returns the caller's place among n, a power of two. For why it passes functions to either, see clock.Clock.
func (p Policy) Index(n int) int { return p.either(n, stackIndex, processorIndex) }

func (p Policy) either(n int, stack, processor func(int) int) int {
	if p == ByStack {
		return stack(n)
	}
	return processor(n)
}

func stackIndex(n int) int { return sync.Local(n) }

// processorIndex is not inlined, so that the fast paths stay short with ByStack.
//
//go:noinline
func processorIndex(n int) int { return sync.Processor(n) }
