package core

import (
	"errors"
	"fmt"
	"io"
)

// A SessionManager offers sessions and a horizon, but no plain calls. It need not keep the outcome of
// a transaction. It relies on the store's row versions instead, which changes the rules of a [Session]:
//
//   - The store writes the xid of its transaction into each version that it creates or deletes. This value
//     is the version's mark.
//   - Commit may call writeBack once, after the commit has taken effect. Before writeBack returns, the store
//     replaces the mark x by stamp in all these versions. Snapshots treat the stamp as the transaction's xid.
//   - Before Rollback, and before a Close that rolls back, the store removes the transaction's marks.
//   - A reader looks up only a mark that a version has at that moment. A latch must keep the mark from
//     being replaced or removed until the lookup returns.
//   - A snapshot belongs to its session's goroutine, and must not be used after Release. It includes
//     its owner only until the owner finishes. Its Bound is at most MaxXid+1, and its InProgress may fail.
//
// Xids are unique. Neither an xid nor a stamp is None or above MaxXid. A SessionManager may also be
// a [Lagger], a [Limiter] or a [GuardLister], and may have a method Close.
//
// A session with a method ToleratesStaleMarks() lets a reader do without the latch. The reader may then look up a mark
// that was replaced or removed meanwhile, and discards that answer. Such a lookup must return without an error, and
// must not change any other answer.
type SessionManager interface {
	// Open returns a new session. It is safe for concurrent use. writeBack must not be nil.
	Open(writeBack func(x, stamp Xid)) Session

	// Horizon returns the bound for vacuum. Every mark below it belongs to a committed transaction
	// that is visible to every live guard and to every later one. So vacuum may remove a version whose
	// deleter's mark is below the bound. An xid that a stamp has replaced is not a mark any more.
	//
	// A result stays true, although a later one may be lower. If no session has a transaction or
	// a guard, the result is above every mark. A Lagger gets [MaxHorizonLag] transactions to reach that.
	Horizon() Xid
}

// SessionsOnly passes a [SessionManager] to code that takes a [Manager], such as the harness and the
// store. Such code must call [AsSessionsOnly], and then use only Design. The plain calls panic with
// an error that wraps [errors.ErrUnsupported].
type SessionsOnly struct{ Design SessionManager }

// AsSessionsOnly returns the [SessionsOnly] that m is, points to or embeds. It reports false if there is none.
func AsSessionsOnly(m Manager) (SessionsOnly, bool) {
	if only, ok := m.(interface{ sessionsOnly() SessionsOnly }); ok {
		return only.sessionsOnly(), true
	}
	return SessionsOnly{}, false
}

func (m SessionsOnly) sessionsOnly() SessionsOnly { return m }

// Open returns a session for a caller that keeps no marks, and so ignores write-back.
func (m SessionsOnly) Open() Session { return m.Design.Open(func(_, _ Xid) {}) }

// Ordered reports false, because a SessionManager promises no order.
func (SessionsOnly) Ordered() bool { return false }

// HorizonLags reports whether Design is a [Lagger] whose horizon may lag.
func (m SessionsOnly) HorizonLags() bool {
	l, ok := m.Design.(interface{ HorizonLags() bool })
	return ok && l.HorizonLags()
}

// MaxOpen returns the limit of Design if that is a [Limiter], or else 0.
func (m SessionsOnly) MaxOpen() int {
	if l, ok := m.Design.(interface{ MaxOpen() int }); ok {
		return l.MaxOpen()
	}
	return 0
}

// Close closes Design if that has a method Close.
func (m SessionsOnly) Close() error {
	switch c := m.Design.(type) {
	case io.Closer:
		return c.Close()
	case interface{ Close() }:
		c.Close()
	}
	return nil
}

var errPlainCall = fmt.Errorf("core: the manager offers only sessions and a horizon; use SessionsOnly.Design instead of a plain call: %w", errors.ErrUnsupported)

// Begin panics.
func (SessionsOnly) Begin() Xid { panic(errPlainCall) }

// Snapshot panics.
func (SessionsOnly) Snapshot(Xid) Snapshot { panic(errPlainCall) }

// Commit panics.
func (SessionsOnly) Commit(Xid) error { panic(errPlainCall) }

// Rollback panics.
func (SessionsOnly) Rollback(Xid) error { panic(errPlainCall) }

// Status panics.
func (SessionsOnly) Status(Xid) Status { panic(errPlainCall) }

// OldestActive panics.
func (SessionsOnly) OldestActive() (Xid, bool) { panic(errPlainCall) }

// PeekNext panics.
func (SessionsOnly) PeekNext() Xid { panic(errPlainCall) }
