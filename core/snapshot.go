package core

import (
	"errors"
	"fmt"
)

// A Snapshot is the set of transactions whose writes a reader sees: those that
// had committed at one instant, and its owner (the transaction that took it, if
// any) unless the owner rolls back.
//
// Includes(x) never changes for any x other than the owner. A snapshot held by
// a [Guard] is valid until the guard is released, and one from [Manager.Snapshot]
// until its owner finishes. Any other snapshot is valid until a prune or a
// compaction (see [Collapser]) passes it. After that, each lookup returns either
// the correct answer or [ErrTooOld]. That answer is only about an xid: the vacuum may
// have removed the row versions that an unprotected snapshot would see. See [Guard.Err].
//
// A Snapshot is a small value that is safe to copy and to use concurrently. The
// zero Snapshot belongs to no manager. It includes [None], and returns
// [ErrForeign] for every other Xid.
type Snapshot struct {
	view  View
	owner Xid
	low   Xid    // every Xid below is included; most rows need nothing more
	high  Xid    // no Xid at or above is included, the owner aside
	at    uint64 // the instant, in the view's own terms
}

// A View is the manager's part of a [Snapshot]: it answers the lookups that the
// snapshot's bounds do not decide. Users of snapshots never see it. It must be
// safe for concurrent use, and should be a pointer, so that creating a Snapshot
// does not allocate.
type View interface {
	// Lookup reports whether x had committed at the instant at. A snapshot calls it only
	// for low <= x < high, the bounds given to [NewSnapshot], and never for None or the
	// snapshot's owner.
	Lookup(x Xid, at uint64) (bool, error)

	// RolledBack reports whether x, the owner of a snapshot taken at the
	// instant at, has rolled back by now.
	RolledBack(x Xid, at uint64) (bool, error)

	// InProgress returns the Xids in [low, high) that were neither committed
	// nor aborted at the instant at.
	InProgress(low, high Xid, at uint64) (XidSet, error)
}

// NewSnapshot builds a snapshot, for use by managers. Xids below low are
// visible, and xids at or above high are invisible. For the xids in between,
// and for the owner, the snapshot calls view with the instant at.
func NewSnapshot(view View, owner, low, high Xid, at uint64) Snapshot {
	return Snapshot{view, owner, low, high, at}
}

// SetSnapshot builds the same snapshot as [NewSnapshot], but writes it directly to
// *s, which should be the result variable of the manager's method. This avoids
// copying the snapshot. The copy would account for a third of the cost of a
// constant-time snapshot, because its 16-byte loads stall on the preceding 8-byte
// stores.
func SetSnapshot(s *Snapshot, view View, owner, low, high Xid, at uint64) {
	s.view, s.owner, s.low, s.high, s.at = view, owner, low, high, at
}

// Includes reports whether x is visible. None is always visible, the owner is visible
// unless it has rolled back, and any other x is visible if it committed before the
// snapshot. Includes panics where Lookup would return an error, so use it on protected
// snapshots. Even a new Snapshot(None) can be too old if other threads use a [Collapser].
//
// It costs one comparison if x is below every xid that was active, aborted or
// otherwise invisible when the snapshot was taken, and a lookup in the manager
// otherwise.
func (s Snapshot) Includes(x Xid) bool { return x < s.low || s.includes(x) }

// includes is Lookup, without a call between it and the view for most xids. It is not
// inlined, so that Includes is, whose comparison decides for most rows; and if it were, it
// would be given a copy of s in memory, at twice the cost of all the rest.
//
//go:noinline
func (s Snapshot) includes(x Xid) bool {
	var ok bool
	var err error
	if x != s.owner && x < s.high && s.view != nil && x != None {
		ok, err = s.view.Lookup(x, s.at)
	} else {
		ok, err = s.Lookup(x)
	}
	if err != nil {
		panic(err)
	}
	return ok
}

// Lookup reports whether x is visible, like Includes. It returns [ErrTooOld] if
// the manager no longer has the answer, and [ErrForeign] for the zero Snapshot.
func (s Snapshot) Lookup(x Xid) (bool, error) {
	switch {
	case x < s.low || x == None:
		return true, nil
	case s.view == nil:
		return false, ErrForeign
	case x == s.owner:
		gone, err := s.view.RolledBack(x, s.at)
		return err == nil && !gone, err
	case x >= s.high:
		return false, nil
	}
	return s.view.Lookup(x, s.at)
}

// WithOwner returns s with owner x, for a transaction that obtains its Xid
// late, at its first write: x must be an Xid that the caller has begun. The
// previous owner, if any, is no longer treated specially. The manager does not
// learn of x, so x does not protect s: take s with [Retainer.Retain].
func (s Snapshot) WithOwner(x Xid) Snapshot {
	s.owner = x
	return s
}

// Bound returns the first Xid that had not been allocated at the snapshot's
// instant. A manager that is not [Manager.Ordered] may hand out smaller Xids
// later; they are not included.
func (s Snapshot) Bound() Xid { return s.high }

// InProgress returns the Xids below Bound that were neither committed nor
// aborted at the snapshot's instant. That includes the owner, if it was active. This
// set, Bound and the set of aborted xids together determine the answers of Includes.
// A manager that is not [Manager.Ordered] may also name Xids that were handed out
// later. The error is [ErrTooOld] or [ErrForeign]. In some managers it scans every
// Xid from the oldest active one to the bound, so use it for diagnosis and checking,
// not for reads.
func (s Snapshot) InProgress() (XidSet, error) {
	if s.view == nil {
		return nil, ErrForeign
	}
	return s.view.InProgress(s.low, s.high, s.at)
}

// Parts returns what the manager put into s with [NewSnapshot], for use by
// that manager. The view is nil for the zero Snapshot.
func (s Snapshot) Parts() (view View, owner, low, high Xid, at uint64) {
	return s.view, s.owner, s.low, s.high, s.at
}

// A Guard is a registered snapshot. Until it is released, the manager keeps the
// state that the snapshot needs, and OldestRequired stays at or below every
// transaction that committed after the snapshot. Copies of a Guard are the same
// guard. The zero Guard protects nothing.
type Guard struct {
	Snapshot
	holder Holder
	token  uint64
}

// A Holder is the manager's part of a [Guard]. It should be a pointer, to avoid
// an allocation.
type Holder interface {
	// Release ends the guard that token names. It reports false, and does
	// nothing, if that guard has ended before.
	Release(token uint64) bool
}

// A LiveHolder is a [Holder] that can tell whether a guard has ended. [Guard.Err] needs one.
type LiveHolder interface {
	Holder

	// Live reports whether the guard that token names is live. It must report false before the guard's Release lets
	// the horizon move or a prune run. It is called concurrently with Release, and after each read, so it should take no
	// shared lock.
	Live(token uint64) bool
}

// NewGuard builds a guard of s, for use by managers. Releasing it calls holder
// with token. A holder must never reuse a token.
func NewGuard(s Snapshot, holder Holder, token uint64) Guard { return Guard{s, holder, token} }

// SetGuard builds the same guard as [NewGuard], but writes it directly to *g, whose
// snapshot must already be set. [SetSnapshot] explains why that is faster.
func SetGuard(g *Guard, holder Holder, token uint64) { g.holder, g.token = holder, token }

// Release ends the guard and reports true. Further calls, on any copy, do
// nothing and report false. If calls race, exactly one reports true.
func (g Guard) Release() bool { return g.holder != nil && g.holder.Release(g.token) }

// Err returns nil while the guard is live, and an error that wraps [ErrTooOld] after its Release. During a Release it
// may return either. The zero Guard has ended.
//
// If another goroutine may release the guard, call Err after each read. A result of nil means that the guard was live
// for the whole read. Otherwise discard what was read: the vacuum may have removed a version, which no lookup reports.
//
// If the guard's holder is not a [LiveHolder], Err returns an error that wraps [errors.ErrUnsupported].
func (g Guard) Err() error {
	h, ok := g.holder.(LiveHolder)
	switch {
	case ok && h.Live(g.token):
		return nil
	case ok || g.holder == nil:
		return errGuardEnded
	}
	return errNoLive
}

var (
	errGuardEnded = fmt.Errorf("the guard is not live: %w", ErrTooOld)
	errNoLive     = fmt.Errorf("the manager cannot tell whether a guard is live; make its holder a core.LiveHolder: %w", errors.ErrUnsupported)
)
