package contract

import (
	"math"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// NoGuard is the instant of the oldest guard when there is none.
const NoGuard uint64 = math.MaxUint64

// A Book records outcomes for one model. Unless they say otherwise, its methods need
// the commit lock, exclusively if they change the book.
//
// Its clock advances at every finish and prune, so snapshots of one instant agree on
// every finished xid.
type Book struct {
	state sync.Cell[records]

	answered atomic.Uint64 // the largest horizon returned

	_       Pad // the rest is read-mostly
	lock    Locker
	status  func(core.Xid) core.Status
	owned   func() Reader
	awaited sync.Cell[uint64] // see Awaits
	index   [1]ledger.Index
	_       Pad
}

type records struct {
	now        uint64
	aborts     ledger.Aborts
	registered ledger.Ascending // serializable transactions
	deferred   ledger.Prunes
	pruned     uint64 // the instant of the last prune
	forgot     uint64 // the last instant at which an abort was forgotten
	pins       ledger.Pins
}

// A Locker is a commit lock.
type Locker interface {
	Lock()
	Unlock()
}

// Init binds b to a model. The book calls status and owned with lock held. owned returns the oldest
// result of Snapshot whose owner is active, or nil.
func (b *Book) Init(lock Locker, status func(core.Xid) core.Status, owned func() Reader) {
	b.lock, b.status, b.owned = lock, status, owned
	b.state.Write().aborts = ledger.NewAborts(ledger.Class{}, &b.index[0])
}

// Now returns the current instant.
func (b *Book) Now() uint64 { return b.state.Read().now }

// Outcome returns the status of x, which has finished.
func (b *Book) Outcome(x core.Xid) core.Status {
	if b.state.Read().aborts.Aborted(x) {
		return core.Aborted
	}
	return core.Committed
}

// HasAborted reports whether x has rolled back. That stays true after a prune, while an older snapshot is protected.
func (b *Book) HasAborted(x core.Xid) bool { return b.state.Read().aborts.Has(x) }

// FirstCommitted returns the smallest xid in [from, limit) that has not aborted, or limit. No xid below
// limit is active.
func (b *Book) FirstCommitted(from, limit core.Xid) core.Xid {
	for from < limit && b.HasAborted(from) {
		from = b.state.Read().aborts.Skip(from)
	}
	return min(from, limit)
}

// OldestAborted returns the smallest aborted xid, or a value above every xid.
func (b *Book) OldestAborted() core.Xid {
	x, _ := b.state.Read().aborts.Bounds()
	return x
}

// Committed reports whether x, which had finished by the instant at, counted as
// committed then. The caller must not hold the commit lock.
func (b *Book) Committed(x core.Xid, at uint64) (bool, error) {
	if committed, known := b.index[0].Committed(x, at); known {
		return committed, nil
	}
	b.lock.Lock()
	committed, err := b.state.Read().aborts.Committed(x, at)
	b.lock.Unlock()
	return committed, err
}

// RolledBack is [core.View.RolledBack]. The caller must not hold the commit lock.
func (b *Book) RolledBack(x core.Xid, at uint64) (bool, error) {
	if b.index[0].RulesOut(x, at) {
		return false, nil
	}
	b.lock.Lock()
	defer b.lock.Unlock()
	if b.status(x) == core.Active {
		return false, nil
	}
	return b.state.Read().aborts.RolledBack(x, at)
}

// A Reader is a snapshot as vacuum sees it.
type Reader interface {
	// At returns the snapshot's instant.
	At() uint64
	// FirstHidden returns the smallest xid in [from, limit) that committed after the
	// snapshot, or limit. No xid below limit is active.
	FirstHidden(from, limit core.Xid) core.Xid
}

// Horizon returns the exact horizon and records it. oldest is the oldest guard, or nil:
// younger guards hide no more than it does. A shared commit lock is enough.
func (b *Book) Horizon(oldestActive core.Xid, oldest Reader) core.Xid {
	limit := oldestActive
	if x, pinned := b.state.Read().pins.Oldest(); pinned {
		limit = min(limit, x)
	}
	h, last := limit, b.answered.Load()
	if owned := b.owned(); owned != nil && (oldest == nil || owned.At() < oldest.At()) {
		oldest = owned
	}
	if oldest != nil {
		h = oldest.FirstHidden(core.Xid(last), h) // no horizon has passed a protected snapshot
	}
	for last < uint64(h) && !b.answered.CompareAndSwap(last, uint64(h)) {
		last = b.answered.Load()
	}
	return min(max(h, core.Xid(last)), limit) // only a new pin moves it backwards
}

// OwnedSince returns the instant of the oldest result of Snapshot whose owner is active, or NoGuard.
func (b *Book) OwnedSince() uint64 {
	if owned := b.owned(); owned != nil {
		return owned.At()
	}
	return NoGuard
}

// TooOld reports whether a horizon or a prune has passed r. Neither has while a snapshot at least as old is protected.
// It needs the exclusive lock.
//
// guardedSince returns the instant of the oldest guard, or NoGuard. It need be exact only about the guards that
// [Book.Awaits]. Their Release needs the lock, so the forgotten aborts stay until the caller has registered r.
func (b *Book) TooOld(r Reader, guardedSince func() uint64) bool {
	if b.state.Read().forgot > r.At() {
		return guardedSince() > r.At() && b.OwnedSince() > r.At()
	}
	h := core.Xid(b.answered.Load())
	return r.FirstHidden(core.None, h) < h
}

// Prune is PruneAborted, given the instant of the oldest guard. The caller also holds
// every lock under which guards are taken or released.
func (b *Book) Prune(below core.Xid, oldest uint64) int {
	s := b.state.Write()
	s.now++
	s.pruned = s.now
	s.deferred = append(s.deferred, ledger.Prune{Below: below, At: s.now})
	*b.awaited.Write() = s.now
	return b.Settle(oldest)
}

// Awaits reports whether a prune was called or completed after the instant at. If so, a
// guard of that instant must be released together with [Book.Settle]. Any one of the
// locks that Prune needs is enough.
func (b *Book) Awaits(at uint64) bool { return at < *b.awaited.Read() }

// Settle completes the prunes that no guard delays, and returns the number of aborts
// forgotten. It needs the same locks as Prune.
func (b *Book) Settle(oldest uint64) (forgotten int) {
	s, protected := b.state.Write(), min(oldest, b.OwnedSince())
	if ready := s.deferred.Take(oldest); len(ready) > 0 {
		forgotten = s.aborts.Forget(ready, s.now+1, &s.pins, protected != NoGuard)
	}
	if forgotten > 0 {
		s.now++
		s.forgot = s.now
		*b.awaited.Write() = s.now
	}
	s.aborts.Drop(protected)
	return forgotten
}
