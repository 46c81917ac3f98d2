package rwmutex

import (
	"context"

	"xidlab/core"
)

// Wait implements [core.Waiter]. It holds no lock while it sleeps. Each commit and abort looks for waiters, which costs
// one load until the first of them has slept.
func (m *Manager) Wait(ctx context.Context, x core.Xid) error {
	return m.waiters.Wait(ctx, (*watcher)(m), x)
}

// watcher implements waiters.Manager.
type watcher Manager

func (w *watcher) Status(x core.Xid) core.Status { return (*Manager)(w).Status(x) }
func (w *watcher) Watch(x core.Xid) bool         { return w.Status(x) == core.Active }
