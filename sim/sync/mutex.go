// Package sync has the API of the standard sync, with operations that the model checker
// schedules. xbench explore -with substitutes it for the standard package.
//
// The types have the standard sizes, so padding and layout assertions hold. Outside an
// exploration they are correct but slow.
package sync

import (
	"sync"
	"unsafe"

	"xidlab/internal/sched"
)

// Locker is [sync.Locker].
type Locker = sync.Locker

// A Mutex is a scheduled [sync.Mutex].
type Mutex struct{ real sync.Mutex }

func (m *Mutex) Lock()         { m.do(sched.LockOp{}) }
func (m *Mutex) TryLock() bool { return m.do(sched.LockOp{Try: true}) }
func (m *Mutex) Unlock()       { m.do(sched.LockOp{Release: true}) }

func (m *Mutex) do(op sched.LockOp) bool {
	if l := sched.Shadow[sched.ShadowLock](unsafe.Pointer(&m.real)); l != nil {
		return l.Do(op, false)
	}
	return op.OnMutex(&m.real)
}

// An RWMutex is a scheduled [sync.RWMutex].
type RWMutex struct{ real sync.RWMutex }

func (m *RWMutex) Lock()           { m.do(sched.LockOp{}) }
func (m *RWMutex) TryLock() bool   { return m.do(sched.LockOp{Try: true}) }
func (m *RWMutex) Unlock()         { m.do(sched.LockOp{Release: true}) }
func (m *RWMutex) RLock()          { m.do(sched.LockOp{Shared: true}) }
func (m *RWMutex) TryRLock() bool  { return m.do(sched.LockOp{Shared: true, Try: true}) }
func (m *RWMutex) RUnlock()        { m.do(sched.LockOp{Shared: true, Release: true}) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

func (m *RWMutex) do(op sched.LockOp) bool {
	if l := sched.Shadow[sched.ShadowLock](unsafe.Pointer(&m.real)); l != nil {
		return l.Do(op, true)
	}
	return op.OnRWMutex(&m.real)
}

type readLocker struct{ m *RWMutex }

func (r readLocker) Lock()   { r.m.RLock() }
func (r readLocker) Unlock() { r.m.RUnlock() }
