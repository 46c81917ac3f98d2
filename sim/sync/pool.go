package sync

import (
	"slices"
	"sync"
	"unsafe"

	"xidlab/internal/sched"
)

// A Pool is a scheduled [sync.Pool]. The search tries each pooled item, and none, as the
// result of Get. A Put happens before only the Get that returns its item. Outside an
// exploration the pool keeps nothing.
type Pool struct {
	_ [unsafe.Sizeof(sync.Pool{}) - unsafe.Sizeof(uintptr(0))]byte

	New func() any
}

type poolItem struct{ value any }

func (p *Pool) Put(x any) {
	if items := sched.Shadow[[]*poolItem](unsafe.Pointer(p)); items != nil && x != nil {
		sched.Step(p, "Pool", "Put", func() bool {
			item := &poolItem{x}
			*items = append(*items, item)
			sched.Release(item)
			return true
		})
	}
}

func (p *Pool) Get() any {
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
