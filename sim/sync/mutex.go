// Package sync has the API of the standard sync, with operations that the model checker
// schedules. xbench explore -with substitutes it for the standard package.
//
// The types have the standard sizes, so padding and layout assertions hold. Outside an
// exploration they are correct but slow. With the predict tag they run on the simulated machine
// of xbench predict.
package sync

import (
	"sync"
	"unsafe"

	"xidlab/internal/machine/live"
	"xidlab/internal/sched"
)

// Locker is [sync.Locker].
type Locker = sync.Locker

// A Mutex is a [sync.Mutex] under the model checker.
type Mutex struct{ real sync.Mutex }

func (m *Mutex) Lock()         { m.do(sched.LockOp{}) }
func (m *Mutex) TryLock() bool { return m.do(sched.LockOp{Try: true}) }
func (m *Mutex) Unlock()       { m.do(sched.LockOp{Release: true}) }

func (m *Mutex) do(op sched.LockOp) bool {
	if live.Enabled {
		return simulate(op, unsafe.Pointer(m), false)
	}
	if l := sched.Shadow[sched.ShadowLock](unsafe.Pointer(&m.real)); l != nil {
		return l.Do(op, false)
	}
	return op.OnMutex(&m.real)
}

// An RWMutex is a [sync.RWMutex] under the model checker.
type RWMutex struct{ real sync.RWMutex }

func (m *RWMutex) Lock()           { m.do(sched.LockOp{}) }
func (m *RWMutex) TryLock() bool   { return m.do(sched.LockOp{Try: true}) }
func (m *RWMutex) Unlock()         { m.do(sched.LockOp{Release: true}) }
func (m *RWMutex) RLock()          { m.do(sched.LockOp{Shared: true}) }
func (m *RWMutex) TryRLock() bool  { return m.do(sched.LockOp{Shared: true, Try: true}) }
func (m *RWMutex) RUnlock()        { m.do(sched.LockOp{Shared: true, Release: true}) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

func (m *RWMutex) do(op sched.LockOp) bool {
	if live.Enabled {
		return simulate(op, unsafe.Pointer(m), true)
	}
	if l := sched.Shadow[sched.ShadowLock](unsafe.Pointer(&m.real)); l != nil {
		return l.Do(op, true)
	}
	return op.OnRWMutex(&m.real)
}

type readLocker struct{ m *RWMutex }

func (r readLocker) Lock()   { r.m.RLock() }
func (r readLocker) Unlock() { r.m.RUnlock() }

// simulate performs op on the simulated machine, and reports whether it succeeded.
func simulate(op sched.LockOp, p unsafe.Pointer, readWrite bool) bool {
	c, l := live.Lock(p, readWrite)
	switch {
	case !readWrite && op.Try:
		return l.Writers.TryLock(c)
	case !readWrite && op.Release:
		l.Writers.Unlock(c)
	case !readWrite:
		l.Writers.Lock(c)
	case op.Shared && op.Try:
		return l.TryRLock(c)
	case op.Shared && op.Release:
		l.RUnlock(c)
	case op.Shared:
		l.RLock(c)
	case op.Try:
		return l.TryLock(c)
	case op.Release:
		l.Unlock(c)
	default:
		l.Lock(c)
	}
	return true
}
