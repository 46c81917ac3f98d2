// Package floor has an unsafe snapshot manager that costs almost nothing. A commit on it takes the time of the store's
// own work, which no design can save. It is not a variant, and no output ranks it.
//
// The store must have its usual work: old versions for readers, write conflicts, and a vacuum. So the floor has xids,
// a clock and registered snapshots, and the store takes the same paths as with epoch. It lacks all that makes these
// safe. A commit reads the clock and then logs that time, so a snapshot in between sees it late. Nothing records an
// abort, the log is a ring that overwrites old xids, and the horizon is a guess. Updates are therefore lost now and then.
// On many CPUs, that guess passes a transaction that stalls for a millisecond. Its failure counts as a conflict.
package floor

import (
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
)

const (
	ringSize   = 1 << 17
	assumedLag = ringSize / 2 // every older xid counts as committed
	block      = 64           // xids that a session reserves at once

	// On more CPUs, a shared counter would cost more than a reading of the time.
	mostCounting = 4
)

// A Manager offers only the calls that the store makes. Any other panics.
type Manager struct {
	core.Manager

	log   [ringSize]atomic.Uint64 // the CSN of each xid, or 0
	_     [128]byte
	next  atomic.Uint64 // xid
	_     [128]byte
	clock atomic.Uint64
	_     [128]byte
	start time.Time // if it is set, the time since then replaces clock
	_     [128]byte

	mu       sync.Mutex
	sessions []*session
	plain    core.Session // makes the plain calls, with which one goroutine fills the store
}

// New returns a floor.
func New() core.Manager {
	m := new(Manager)
	if runtime.GOMAXPROCS(0) > mostCounting {
		m.start = time.Now()
	}
	m.next.Store(assumedLag + block)
	m.plain = m.Open()
	return m
}

// now returns the CSN of a snapshot.
func (m *Manager) now() uint64 {
	if m.start.IsZero() {
		return m.clock.Load()
	}
	return uint64(time.Since(m.start)) + 1
}

// tick returns the CSN of a commit.
func (m *Manager) tick() uint64 {
	if m.start.IsZero() {
		return m.clock.Add(1)
	}
	return m.now()
}

func (m *Manager) Open() core.Session {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := &session{m: m, last: block - 1}
	m.sessions = append(m.sessions, s)
	return s
}

func (m *Manager) Begin() core.Xid           { x, _ := m.plain.Begin(); return x }
func (m *Manager) Commit(core.Xid) error     { return m.plain.Commit() }
func (m *Manager) Rollback(core.Xid) error   { return m.plain.Rollback() }
func (*Manager) Status(core.Xid) core.Status { return core.Active }

func (m *Manager) snapshot(into *core.Snapshot, self core.Xid, csn uint64) {
	next := core.Xid(m.next.Load())
	core.SetSnapshot(into, m, self, next-assumedLag, next, csn)
}

func (m *Manager) Retain(self core.Xid) (g core.Guard) {
	m.snapshot(&g.Snapshot, self, m.now())
	return g
}

func (*Manager) RetainSnapshot(core.Snapshot) (core.Guard, error) {
	return core.Guard{}, core.ErrTooOld
}

func (m *Manager) OldestRequired() (core.Xid, bool) {
	return core.Xid(m.next.Load() - assumedLag), true
}

func (*Manager) Sequences(core.Sequencer) bool                 { return true }
func (m *Manager) CommitCSN(_ core.Session, x core.Xid) uint64 { return m.log[x%ringSize].Load() }
func (*Manager) Lists(core.GuardLister) bool                   { return true }

func (m *Manager) OldestCSN() uint64 {
	csns, oldest := m.GuardCSNs()
	for _, csn := range csns {
		oldest = min(oldest, csn)
	}
	return oldest
}

func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	from = m.now()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sessions {
		if guard := s.guard.Load(); guard != 0 {
			csns = append(csns, guard-1)
		}
	}
	return csns, from
}

func (m *Manager) Lookup(x core.Xid, at uint64) (bool, error) {
	csn := m.log[x%ringSize].Load()
	return csn != 0 && csn <= at, nil
}

func (*Manager) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }

func (*Manager) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, errors.ErrUnsupported
}

type session struct {
	_         [128]byte
	m         *Manager
	last, xid core.Xid
	guard     atomic.Uint64 // its CSN plus 1, or 0
	_         [128]byte
}

func (s *session) Begin() (core.Xid, error) {
	// An idle session drops its block before the guessed horizon reaches it.
	if s.last++; s.last%block == 0 || uint64(s.last)+assumedLag/2 < s.m.next.Load() {
		s.last = core.Xid(s.m.next.Add(block) - block)
	}
	s.xid = s.last
	s.m.log[s.xid%ringSize].Store(0)
	return s.xid, nil
}

func (s *session) Commit() error {
	s.m.log[s.xid%ringSize].Store(s.m.tick())
	s.xid = core.None
	return nil
}

func (s *session) Rollback() error {
	s.xid = core.None
	return nil
}

func (s *session) Retain() (snap core.Snapshot, _ error) {
	csn := s.m.now()
	s.guard.Store(csn + 1)
	s.m.snapshot(&snap, s.xid, csn)
	return snap, nil
}

func (s *session) Release() error {
	s.guard.Store(0)
	return nil
}

func (s *session) Close() { s.guard.Store(0) }
