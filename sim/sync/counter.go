//go:build go1.28

package sync

import (
	"sync"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// A Counter is a [sync.Counter] under the model checker. Its methods order no other memory. For each Value, the model
// checker tries every subset of the concurrent calls of Add.
type Counter[T ~float64 | ~int64 | ~uint64] struct {
	_ [unsafe.Sizeof(sync.Counter[int64]{}) - unsafe.Sizeof(uint64(0))]byte

	bits uint64 // The sum is stored as its bits, so that the size is known without T.
}

func (c *Counter[T]) sum() *T { return (*T)(unsafe.Pointer(&c.bits)) }

// A stripe is the cache line of a Counter that one core of the simulated machine writes.
type stripe struct {
	written bool
	_       [127]byte
}

// counterCalls is about how many calls the standard Add makes.
const counterCalls = 3

func (c *Counter[T]) Add(delta T) {
	if live.Enabled {
		c.writeStripe()
	}
	deltas := sched.Shadow[[]T](unsafe.Pointer(c))
	sched.Step(c, "Counter", "Add", func() bool {
		*c.sum() += delta
		if deltas != nil {
			*deltas = append(*deltas, delta)
		}
		return true
	})
}

func (c *Counter[T]) Value() (sum T) {
	if live.Enabled {
		for _, s := range *c.stripes() {
			live.Load(unsafe.Pointer(s))
		}
	}
	deltas := sched.Shadow[[]T](unsafe.Pointer(c))
	earlier := 0
	sched.Step(c, "Counter", "Value", func() bool {
		sum = *c.sum()
		if deltas != nil {
			earlier = len(*deltas)
		}
		return false
	})
	if deltas == nil {
		return sum
	}
	sched.Step(c, "Counter", "Value", func() bool { return false })
	for _, concurrent := range (*deltas)[earlier:] {
		if sched.Choose(2) == 1 {
			sum += concurrent
		}
	}
	return sum
}

// stripes returns those that cores of the simulated machine have written.
func (c *Counter[T]) stripes() *[]*stripe { return live.Shadow[[]*stripe](unsafe.Pointer(c)) }

// writeStripe charges an Add to the running core of the simulated machine.
func (c *Counter[T]) writeStripe() {
	own := live.PerCore[stripe](unsafe.Pointer(c))
	if !own.written {
		own.written = true
		all := c.stripes()
		*all = append(*all, own)
	}
	live.Work(0, counterCalls)
	live.Update(unsafe.Pointer(own))
}
