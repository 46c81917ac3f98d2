package core

import (
	"context"
	"time"
)

// A Waiter wakes the callers that wait for a transaction. Call it through [Wait].
type Waiter interface {
	// Wait follows the rules of the function [Wait]. Every call that finishes x must wake all its waiters. A waiter that
	// has returned must leave no memory behind once x has finished.
	Wait(ctx context.Context, x Xid) error
}

// Wait blocks while x is active. It returns nil once x has finished, and the error of ctx if that ends first. If x has
// finished before the call, the result is nil even if ctx has ended. After nil, every new snapshot has the outcome of x.
//
// Wait reports no outcome, because a prune may forget an abort before the caller runs again. Read the row again instead.
// Hold no latch during the call. Wait detects no deadlock, so give ctx a deadline. For an Xid that was never handed
// out, it returns ErrNotActive or ErrUnallocated at once, as [Manager.Commit] does.
//
// If m is not a [Waiter], Wait polls [Manager.Status], at intervals that grow to a millisecond. So m must not be a
// [SessionsOnly].
func Wait(ctx context.Context, m Manager, x Xid) error {
	if w, ok := m.(Waiter); ok {
		return w.Wait(ctx, x)
	}
	for pause := time.Microsecond; ; pause = min(2*pause, time.Millisecond) {
		ended := ctx.Err() // It is read first, so x was still active after ctx had ended.
		switch s := m.Status(x); {
		case s == Committed || s == Aborted:
			return nil
		case s != Active:
			return FinishError("wait", x, s)
		case ended != nil:
			return ended
		}
		time.Sleep(pause)
	}
}
