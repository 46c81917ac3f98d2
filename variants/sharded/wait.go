package sharded

import (
	"context"

	"xidlab/core"
)

// Wait implements [core.Waiter]. It holds no lock while it sleeps.
func (m *Manager) Wait(ctx context.Context, x core.Xid) error {
	return m.waiters.Wait(ctx, (*watcher)(m), x)
}

// watcher implements waiters.Manager.
type watcher Manager

func (w *watcher) Status(x core.Xid) core.Status { return (*Manager)(w).Status(x) }

// Watch keeps x off the fast paths, which wake nobody (I13).
func (w *watcher) Watch(x core.Xid) bool {
	m := (*Manager)(w)
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fates.Write().needCare(x)
	return m.status(s, x) == core.Active
}
