package mvcc

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// An abortFilter saves most calls of Status. Those often take a read lock, which sleeps behind the commits
// of a busy store. A snapshot must know whether its owner has rolled back, and most managers take no lock
// for that. So the filter makes the xid in question the owner of an old snapshot.
//
// The contract defines that answer only for an xid that had not finished at the snapshot. The filter therefore
// uses the snapshot of an earlier vacuum, and only for the xids from its bound on. That snapshot has no guard,
// so it holds nothing back. It gives the right answer or an error.
type abortFilter struct {
	old  atomic.Pointer[core.Snapshot] // nil until a horizon has reached the bound of a vacuum's snapshot
	next *core.Snapshot                // guarded by Store.growth
}

// advance replaces the old snapshot once every active xid is newer than the next one.
func (f *abortFilter) advance(p *pass) {
	if f.next == nil {
		f.next = new(p.guard.Snapshot)
	}
	if f.next.Bound() <= p.bound {
		f.old.Store(f.next)
		f.next = nil
	}
}

// mayHaveAborted reports false only if x is active or has committed.
func (f *abortFilter) mayHaveAborted(x core.Xid) bool {
	old := f.old.Load()
	if old == nil || x < old.Bound() {
		return true
	}
	visible, err := old.WithOwner(x).Lookup(x)
	return err != nil || !visible
}
