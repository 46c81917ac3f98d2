package spectest

import (
	"slices"
	"sync"
	"sync/atomic"

	"xidlab/core"
)

// An Engine wraps a manager in the habits of a storage engine: a periodic watermark, a fixed
// number of sessions, and Close.
type Engine struct {
	Full
	Period   int           // transactions between two advances of the horizon; 0 for an exact one
	Sessions int           // Begin panics beyond this number; 0 for any
	Declared bool          // whether it states these two
	Closed   *atomic.Int64 // or nil

	mu        sync.Mutex
	calls     int
	watermark core.Xid
	open      []core.Xid
}

func (e *Engine) HorizonLags() bool { return e.Declared && e.Period > 0 }

func (e *Engine) MaxOpen() int {
	if e.Declared {
		return e.Sessions
	}
	return 0
}

func (e *Engine) Close() error {
	if e.Closed != nil {
		e.Closed.Add(1)
	}
	return nil
}

func (e *Engine) Begin() core.Xid             { return e.admit(e.Full.Begin) }
func (e *Engine) AllocateCommitted() core.Xid { return e.admit(e.Full.AllocateCommitted) }

func (e *Engine) admit(allocate func() core.Xid) core.Xid {
	if e.Sessions == 0 {
		return allocate()
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.open = slices.DeleteFunc(e.open, func(x core.Xid) bool { return !core.IsActive(e.Full, x) }); len(e.open) == e.Sessions {
		panic("too many sessions")
	}
	e.open = append(e.open, allocate())
	return e.open[len(e.open)-1]
}

// count notes the end of a transaction, or the start of a reader.
func (e *Engine) count() {
	if e.calls++; e.Period > 0 && e.calls%e.Period == 0 {
		e.watermark = e.PeekNext()
	}
}

func (e *Engine) Commit(x core.Xid) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.count()
	return e.Full.Commit(x)
}

func (e *Engine) Rollback(x core.Xid) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.count()
	return e.Full.Rollback(x)
}

func (e *Engine) Retain(self core.Xid) core.Guard {
	e.mu.Lock()
	defer e.mu.Unlock()
	if self == core.None {
		e.count()
	}
	return e.Full.Retain(self)
}

func (e *Engine) lower(h core.Xid) core.Xid {
	if e.Period == 0 {
		return h
	}
	return min(h, max(e.watermark, 1))
}

func (e *Engine) OldestRequired() (core.Xid, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	h, required := e.Full.OldestRequired()
	return e.lower(h), required || e.lower(h) < h
}

func (e *Engine) CheckpointProjection() (core.Xid, core.XidSet, core.Xid) {
	e.mu.Lock()
	defer e.mu.Unlock()
	next, excluded, cutoff := e.Full.CheckpointProjection()
	return next, excluded, e.lower(cutoff)
}

func (e *Engine) Collapses() bool { return core.Collapses(e.Full) }
