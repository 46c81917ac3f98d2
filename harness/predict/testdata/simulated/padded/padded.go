// Package padded is packed with the counter on a line of its own.
package padded

import (
	"sync/atomic"

	"xidlab/core"
	"xidlab/variants/epoch"
)

type Manager struct {
	core.Manager
	_     [64]byte
	begun atomic.Uint64
}

func New() *Manager { return &Manager{Manager: epoch.New()} }

func (m *Manager) Begin() core.Xid {
	x := m.Manager.Begin()
	m.begun.Add(1)
	return x
}

func (m *Manager) Snapshot(self core.Xid) core.Snapshot { return m.Manager.Snapshot(self) }
