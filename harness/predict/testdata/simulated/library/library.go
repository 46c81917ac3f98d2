// Package library is epoch with costs that lie in the standard library: a hot key of a sync.Map
// in Commit, and a copy of a map in Snapshot.
package library

import (
	"maps"
	"sync"

	"xidlab/core"
	"xidlab/variants/epoch"
)

type Manager struct {
	core.Manager
	hot    sync.Map
	active map[int]bool
}

func New() *Manager {
	m := &Manager{Manager: epoch.New(), active: map[int]bool{}}
	for i := range 256 {
		m.active[i] = true
	}
	return m
}

func (m *Manager) Commit(x core.Xid) error {
	m.hot.Store(1, x)
	return m.Manager.Commit(x)
}

func (m *Manager) Snapshot(self core.Xid) core.Snapshot {
	_ = maps.Clone(m.active)
	return m.Manager.Snapshot(self)
}
