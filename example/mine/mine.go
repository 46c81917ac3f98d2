// Package mine keeps a commit log in one slice, behind one lock.
package mine

import (
	"sync"

	"xidlab/core"
)

// A Manager is a [core.Manager] whose snapshots are commit sequence numbers (CSNs). Every
// operation takes effect while it holds mu. The log is never truncated.
type Manager struct {
	mu     sync.RWMutex
	csn    uint64   // of the latest commit or abort
	log    []entry  // by xid
	oldest core.Xid // the oldest active xid, or else the next one
}

type entry struct {
	status core.Status
	csn    uint64
}

// New returns an empty manager. xbench calls it for every sample and every execution.
func New() *Manager {
	return &Manager{log: []entry{core.None: {status: core.Committed}}, oldest: 1}
}

func (m *Manager) Ordered() bool { return true }

func (m *Manager) Begin() core.Xid {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.log = append(m.log, entry{status: core.Active})
	return m.next() - 1
}

func (m *Manager) Commit(x core.Xid) error   { return m.finish("commit", x, core.Committed) }
func (m *Manager) Rollback(x core.Xid) error { return m.finish("rollback", x, core.Aborted) }

func (m *Manager) finish(op string, x core.Xid, outcome core.Status) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.status(x); s != core.Active {
		return core.FinishError(op, x, s)
	}
	m.csn++
	m.log[x] = entry{outcome, m.csn}
	for m.oldest < m.next() && m.log[m.oldest].status != core.Active {
		m.oldest++
	}
	return nil
}

func (m *Manager) Status(x core.Xid) core.Status {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.status(x)
}

func (m *Manager) PeekNext() core.Xid {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.next()
}

func (m *Manager) OldestActive() (core.Xid, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.oldest == m.next() {
		return core.None, false
	}
	return m.oldest, true
}

// Snapshot returns a snapshot that uses m as its [core.View], so that m answers the
// lookups of all xids allocated so far.
func (m *Manager) Snapshot(self core.Xid) core.Snapshot {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.status(self) != core.Active {
		self = core.None
	}
	return core.NewSnapshot(m, self, 1, m.next(), m.csn)
}

// Lookup reports whether x had committed as of the given CSN.
func (m *Manager) Lookup(x core.Xid, csn uint64) (bool, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.log[x].status == core.Committed && m.log[x].csn <= csn, nil
}

// RolledBack reports whether the owner of a snapshot has aborted.
func (m *Manager) RolledBack(x core.Xid, _ uint64) (bool, error) {
	return m.Status(x) == core.Aborted, nil
}

// InProgress returns the xids in [low, high) that were active as of the given CSN.
func (m *Manager) InProgress(low, high core.Xid, csn uint64) (set core.XidSet, _ error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for x := low; x < high; x++ {
		if e := m.log[x]; e.status == core.Active || e.csn > csn {
			set = append(set, x)
		}
	}
	return set, nil
}

// The caller of next and status holds mu.

func (m *Manager) next() core.Xid { return core.Xid(len(m.log)) }

func (m *Manager) status(x core.Xid) core.Status {
	if x >= m.next() {
		return core.Unallocated
	}
	return m.log[x].status
}
