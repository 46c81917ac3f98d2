package measure

import (
	"fmt"
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/variants"
)

// largestTable returns the workload of the store that needs the most memory, or nil if p fills no store.
func (p *plan) largestTable() (largest *oltp.Load) {
	loads := p.workloads.Loads
	if p.store != nil { // the other stages on the store use the same tables
		loads = slices.Concat(loads, p.store.Loads)
	}
	for _, l := range loads {
		if l, ok := l.(*oltp.Load); ok && (largest == nil || l.LeastBytes() > largest.LeastBytes()) {
			largest = l
		}
	}
	fills := func(v variants.Variant) bool { return runsStore(v, 1) }
	if largest == nil || !slices.ContainsFunc(p.variants, fills) {
		return nil
	}
	return largest
}

// besideTables is what a run may need even with a tiny table, mostly for one cycle of the Go GC beside the ballast.
const besideTables = 160 << 20

// fitTables returns an error if a table alone exceeds the memory limit, because the kernel would kill the run without
// a message. Old versions, garbage and the other workloads come on top, so a table near the limit gets a note.
func (p *plan) fitTables() error {
	limit := p.machine.limits.Memory
	if limit == 0 {
		return nil
	}
	l, room := p.largestTable(), min(limit/2, limit-besideTables)
	if l == nil || l.LeastBytes() <= room {
		return nil
	}
	cause := fmt.Sprintf("%s needs over %d MiB, and the cgroup allows %d MiB", l.Name(), l.LeastBytes()>>20, limit>>20)
	remedy := fmt.Sprintf("raise the memory limit to %d MiB", max(2*l.LeastBytes(), l.LeastBytes()+besideTables)>>20+1)
	if rows := int64(l.Rows()) * room / l.LeastBytes() / oltp.MinRows * oltp.MinRows; rows > 0 {
		remedy = fmt.Sprintf("use at most %d rows, or %s", rows, remedy)
	}
	if l.LeastBytes() > limit {
		return fmt.Errorf("%s: %s", cause, remedy)
	}
	p.notes = append(p.notes, cause+", so the process may get killed: "+remedy)
	return nil
}
