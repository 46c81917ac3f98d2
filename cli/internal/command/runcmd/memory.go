package runcmd

import (
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/lifecycle"
	"xidlab/internal/oltp"
	"xidlab/variants"
)

// largestTable returns the workload of the store that needs the most memory, or nil if p fills no store.
func (p *runPlan) largestTable() (largest *oltp.Load) {
	loads := p.workloads.Loads
	if p.store != nil { // the other stages on the store use the same tables
		loads = slices.Concat(loads, p.store.Loads)
	}
	for _, l := range loads {
		if l, ok := l.(*oltp.Load); ok && (largest == nil || l.LeastBytes() > largest.LeastBytes()) {
			largest = l
		}
	}
	fills := func(v variants.Variant) bool {
		return lifecycle.Ask(v.New, func(m core.Manager) bool { return oltp.Supports(m, 1) == nil })
	}
	if largest == nil || !slices.ContainsFunc(p.variants, fills) {
		return nil
	}
	return largest
}

// fitTables returns an error if a table alone exceeds the memory limit, because the kernel would kill the run without
// a message. Old versions, garbage and the other workloads come on top, so a table of over half the limit gets a note.
func (p *runPlan) fitTables() error {
	limit := p.machine.limits.Memory
	if limit == 0 {
		return nil
	}
	l := p.largestTable()
	if l == nil || l.LeastBytes() <= limit/2 {
		return nil
	}
	cause := fmt.Sprintf("%s needs at least %d MiB, and the cgroup allows %d MiB",
		l.Name(), l.LeastBytes()>>20, limit>>20)
	rows := int64(l.Rows()) * (limit / 2) / l.LeastBytes() / oltp.MinRows * oltp.MinRows
	remedy := fmt.Sprintf("use at most %d rows, or raise the memory limit", rows)
	if l.LeastBytes() > limit {
		return fmt.Errorf("%s: %s", cause, remedy)
	}
	p.notes = append(p.notes, cause+", so the process may get killed: "+remedy)
	return nil
}
