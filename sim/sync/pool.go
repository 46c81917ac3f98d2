package sync

import (
	"slices"
	"sync"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// A Pool is a [sync.Pool] under the model checker. For each Get, the model checker tries every
// pooled item, and also the case that the pool is empty. A Put synchronizes only with
// the Get that returns its item. Outside an exploration the pool keeps nothing.
type Pool struct {
	_ [unsafe.Sizeof(sync.Pool{}) - unsafe.Sizeof(uintptr(0))]byte

	New func() any
}

type poolItem struct{ value any }

func (p *Pool) Put(x any) {
	if p == nil && x != nil {
		sched.Misuse("nil Pool")
	}
	if live.Enabled && x != nil {
		items := p.local()
		*items = append(*items, poolItem{x})
	}
	if items := sched.Shadow[[]*poolItem](unsafe.Pointer(p)); items != nil && x != nil {
		sched.Step(p, "Pool", "Put", func() bool {
			item := &poolItem{x}
			*items = append(*items, item)
			sched.Release(item)
			return true
		})
	}
}

// poolCalls is about how many calls the standard Get or Put makes.
const poolCalls = 3

// local returns the items of the running core on the simulated machine. Cores do not steal.
func (p *Pool) local() *[]poolItem {
	live.Work(0, poolCalls)
	return live.PerCore[[]poolItem](unsafe.Pointer(p))
}

func (p *Pool) Get() any {
	if live.Enabled {
		if items := p.local(); len(*items) > 0 {
			last := (*items)[len(*items)-1]
			*items = (*items)[:len(*items)-1]
			return last.value
		}
	}
	if items := sched.Shadow[[]*poolItem](unsafe.Pointer(p)); items != nil {
		sched.Step(p, "Pool", "Get", func() bool { return true })
		if i := sched.Choose(len(*items) + 1); i < len(*items) {
			item := (*items)[i]
			*items = slices.Delete(*items, i, i+1)
			sched.Acquire(item)
			return item.value
		}
	}
	if p.New == nil {
		return nil
	}
	return p.New()
}
