package epoch

import "xidlab/internal/sync"

// A placement says how a goroutine selects its cursor and its first guard slot.
type placement bool

const (
	byStack     placement = false // a hash, which costs no call; goroutines can collide
	byProcessor placement = true  // running goroutines do not collide, and so share no cache line
)

// index returns the caller's place among n, a power of two. It selects as clock does.
func (p placement) index(n int) int { return p.either(n, stackIndex, processorIndex) }

func (p placement) either(n int, stack, processor func(int) int) int {
	if p == byStack {
		return stack(n)
	}
	return processor(n)
}

func stackIndex(n int) int { return sync.Local(n) }

// processorIndex is not inlined, so that the fast paths stay short for byStack.
//
//go:noinline
func processorIndex(n int) int { return sync.Processor(n) }
