// Package lengthened puts each call of a session into a critical section of a given length.
package lengthened

import (
	"fmt"
	"os"
	"sync"

	"xidlab/core"
	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/variants/epoch"
)

// Variable names the environment variable with the type of lock and the nanoseconds, as in "RWMutex 500".
const Variable = "LENGTHENED"

// Manager has a lock-free manager inside, so only its own lock makes anyone wait.
type Manager struct {
	core.Manager
	core.Retainer
	write, read sync.Locker
	rounds      int
}

type shared struct{ *sync.RWMutex }

func (s shared) Lock()   { s.RLock() }
func (s shared) Unlock() { s.RUnlock() }

// New returns the manager that Variable describes. With an RWMutex, Retain takes the read lock.
func New() *Manager {
	var lock string
	var ns float64
	if _, err := fmt.Sscan(os.Getenv(Variable), &lock, &ns); err != nil {
		panic(err)
	}
	inner, plain := epoch.New(), new(sync.Mutex)
	m := &Manager{inner, inner, plain, plain, int(ns * cpuwork.RoundsPerSecond() / 1e9)}
	if lock == "RWMutex" {
		both := new(sync.RWMutex)
		m.write, m.read = both, shared{both}
	}
	return m
}

func (m *Manager) Open() core.Session { return &session{Session: core.Open(m.Manager), m: m} }

type session struct {
	core.Session
	m        *Manager
	computed uint64
	_        [128]byte
}

func (s *session) hold(lock sync.Locker) sync.Locker {
	lock.Lock()
	s.computed = cpuwork.Compute(s.computed, s.m.rounds)
	return lock
}

func (s *session) Begin() (core.Xid, error) {
	defer s.hold(s.m.write).Unlock()
	return s.Session.Begin()
}

func (s *session) Retain() (core.Snapshot, error) {
	defer s.hold(s.m.read).Unlock()
	return s.Session.Retain()
}

func (s *session) Commit() error {
	defer s.hold(s.m.write).Unlock()
	return s.Session.Commit()
}

func (s *session) Release() error {
	defer s.hold(s.m.write).Unlock()
	return s.Session.Release()
}
