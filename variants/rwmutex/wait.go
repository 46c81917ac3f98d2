package rwmutex

import (
	"context"

	"xidlab/core"
)

// Wait implements [core.Waiter]. It holds no lock while it sleeps. Once the first waiter has slept, each commit
// and abort looks for waiters.
func (m *Manager) Wait(ctx context.Context, x core.Xid) error {
	return m.waiters.Wait(ctx, (*watcher)(m), x)
}

// watcher implements waiters.Manager.
type watcher Manager

func (w *watcher) Status(x core.Xid) core.Status { return (*Manager)(w).Status(x) }

// Watch needs the write lock only for the manager's first waiters.
func (w *watcher) Watch(x core.Xid) bool {
	w.mu.RLock()
	awaited, active := w.state.Read().awaited, w.state.Read().active.Has(x)
	w.mu.RUnlock()
	if awaited {
		return active
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.state.Write()
	s.awaited = true
	return s.active.Has(x)
}
