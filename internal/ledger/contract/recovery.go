package contract

import (
	"slices"

	"xidlab/core"
)

// Observe refuses an ObserveCommitted of x, whose status is found, or reports whether x is new.
// A new x takes an instant, and the model must then move its allocator past x. The caller holds
// the commit lock and excludes Begin throughout.
func (b *Book) Observe(x core.Xid, found core.Status) (isNew bool, err error) {
	switch {
	case x > core.MaxXid:
		err = core.ErrXidRange
	case found == core.Unallocated:
		b.state.Write().now++ // a guard from before the gap is older than one from after it
		return true, nil
	case found == core.Committed:
		return false, nil
	default:
		err = core.ErrNotCommitted
	}
	return false, &core.XidError{Op: "observe committed", Xid: x, Status: found, Err: err}
}

// CheckpointExcluded implements [core.Checkpointer].
func (f *Frontend) CheckpointExcluded() (core.Xid, core.XidSet) {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	return f.excluded()
}

// CheckpointProjection implements [core.Checkpointer].
func (f *Frontend) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	f.book.lock.Lock()
	defer f.book.lock.Unlock()
	cutoff := f.hooks.Horizon() // first: a Release may raise the horizon after the instant of excluded
	next, excluded := f.excluded()
	return next, excluded, cutoff
}

// excluded needs the commit lock. That excludes finishes but not always Begin, so the
// result is of the instant at which it reads the allocator's bound.
func (f *Frontend) excluded() (core.Xid, core.XidSet) {
	next := f.model.PeekNext()
	set := f.book.state.Read().aborts.AppendTo(f.hooks.Active(next))
	slices.Sort(set)
	return next, set
}
