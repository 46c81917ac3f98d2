package epoch

import (
	"context"

	"xidlab/core"
	"xidlab/variants/epoch/internal/status"
)

// Wait implements [core.Waiter].
//
// A commit must not pay for waiters that do not exist, so a waiter marks the status word of x, as a reader's second
// push does. The CAS of a commit that has loaded the unmarked word then fails, and its slow path wakes the waiters.
//
//	I26 Only the CAS from a Reserved or InProgress word may finish a transaction without a Wake.
//	    A word that has left these two states never returns to them.
func (m *Manager) Wait(ctx context.Context, x core.Xid) error {
	return m.waiters.Wait(ctx, (*watcher)(m), x)
}

// watcher implements waiters.Manager.
type watcher Manager

func (w *watcher) Status(x core.Xid) core.Status { return (*Manager)(w).Status(x) }

// Watch moves the word of x out of the states from which x could finish without a Wake (I26).
func (w *watcher) Watch(x core.Xid) bool {
	for {
		s, c, word := w.log.Load(x)
		switch state := word.State(); {
		case !word.Unfinished() || s.Reused(): // I13: only the array of finished xids is reused
			return false
		case c == nil:
			w.log.Extend(x) // I4: x is the first xid of a block, and its Begin has not added the segment yet
		case state != status.Reserved && state != status.InProgress:
			return true
		case c.CompareAndSwap(uint64(word), uint64(status.New(status.Watched, word.CSN()))): // I2: keeps the lower bound
			return true
		}
	}
}
