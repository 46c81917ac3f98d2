package sched

import (
	"sync"
	"unsafe"
)

// An Effect is what an atomic operation has done to its variable.
type Effect uint8

const (
	Loaded  Effect = iota // a load, or a failed compare-and-swap
	Stored                // a store
	Updated               // a read-modify-write that changed the value
	// Kept is a read-modify-write that left the value as it was. It commutes with loads, so
	// a test-and-set loop is recognized as a wait.
	Kept
)

// indivisible makes the operations of this file atomic among real threads.
var indivisible sync.Mutex

func unscheduled(do func() (changed bool)) {
	perturb()
	indivisible.Lock()
	defer indivisible.Unlock()
	if do() {
		noteChange()
	}
}

// Atomic runs do as one sequentially consistent step on *p. describe is called afterwards,
// if a report needs it.
func Atomic[T any](p *T, do func() Effect, describe func() string) {
	preempt()
	x := tick()
	if x == nil {
		unscheduled(func() bool {
			effect := do()
			return effect == Stored || effect == Updated
		})
		return
	}
	t, address := x.cur, unsafe.Pointer(p)
	o := x.step(compare, Shadow[header](address), "atomic")
	effect := do()
	a := memoryAccess{address: address, epoch: t.sync[t.id], writes: effect != Loaded, atomic: true}
	x.record(o, [...]kind{Loaded: read, Stored: write, Updated: update, Kept: read}[effect])
	if effect == Kept {
		o.released.join(&t.sync)
		t.sync[t.id]++
	}
	if x.detailed {
		x.note("%s", describe())
		a.site = "atomically in " + t.where.where
	}
	x.touch(a, unsafe.Sizeof(*p))
}

// Step runs do as one step on *p, which has the type named what. do reports whether it
// changed *p. The step orders no plain memory, unless do calls [Release] or [Acquire].
func Step[T any](p *T, what, method string, do func() (changed bool)) {
	preempt()
	x := tick()
	if x == nil {
		unscheduled(do)
		return
	}
	o, k := x.step(compare, Shadow[header](unsafe.Pointer(p)), what), read
	if do() {
		k = write
	}
	x.record(o, k)
	o.released = clock{}
	if x.detailed {
		x.note("%s()", method)
	}
}

// A LockOp is a method of a lock.
type LockOp struct {
	Shared  bool // RLock, TryRLock or RUnlock
	Try     bool
	Release bool
}

// A ShadowLock is the [Shadow] of a Mutex or RWMutex. It carries the holders from the setup
// to the threads and on to the cleanup, since a lock may be held from one call to another.
type ShadowLock struct {
	mutex   Mutex
	rw      RWMutex
	writers int
	readers int
}

// setupThread is the holder of a lock that was taken before the threads started.
const setupThread = maxActors

// Do performs op on l, as an RWMutex if rw is set, and reports whether it succeeded.
func (l *ShadowLock) Do(op LockOp, rw bool) bool {
	holders := &l.writers
	if op.Shared {
		holders = &l.readers
	}
	if !op.Release {
		preempt()
	}
	for !op.Release && !op.Try && l.excludes(op) && tick() == nil && pacing.Load() == nil {
		block(func() string { return "for a lock that is never unlocked" })
	}
	switch x, p := tick(), pacing.Load(); {
	case x == nil && op.Release && *holders == 0 && (p == nil || !p.aborted):
		Fatal("sync: unlock of an unlocked lock") // no recover helps with the standard lock
	case x != nil:
		l.enter(x, rw)
		ok := false
		if !x.untilEnd(func() { ok = l.schedule(op, rw) }) {
			return l.Do(op, rw)
		}
		if !ok {
			return false
		}
	case p != nil:
		if !l.schedule(op, rw) {
			return false
		}
	case op.Release:
	case l.excludes(op):
		return false
	}
	controlled.changes++
	if op.Release {
		*holders--
		controlled.held--
	} else {
		*holders++
		controlled.held++
	}
	return true
}

func (l *ShadowLock) excludes(op LockOp) bool { return l.writers > 0 || !op.Shared && l.readers > 0 }

// LocksHeld reports whether any [ShadowLock] is held.
func LocksHeld() bool { return controlled.held > 0 }

// enter brings the lock's record in x up to date.
func (l *ShadowLock) enter(x *Execution, rw bool) {
	h, what := &l.mutex.header, "Mutex"
	if rw {
		h, what = &l.rw.header, "RWMutex"
	}
	fresh := h.serial != x.serial
	o := x.of(h, what)
	if fresh {
		o.readers = int8(l.readers)
		if l.writers > 0 {
			o.writer = setupThread
		}
	}
	o.mayStayHeld = true
}

func (l *ShadowLock) schedule(op LockOp, rw bool) bool {
	if rw {
		return op.OnRWMutex(&l.rw)
	}
	return op.OnMutex(&l.mutex)
}

type exclusiveLock interface {
	sync.Locker
	TryLock() bool
}

type sharedLock interface {
	exclusiveLock
	RLock()
	TryRLock() bool
	RUnlock()
}

// OnMutex calls the method op of m, and reports whether it succeeded.
func (op LockOp) OnMutex(m exclusiveLock) bool { return op.call(m.Lock, m.TryLock, m.Unlock) }

// OnRWMutex calls the method op of m, and reports whether it succeeded.
func (op LockOp) OnRWMutex(m sharedLock) bool {
	if op.Shared {
		return op.call(m.RLock, m.TryRLock, m.RUnlock)
	}
	return op.OnMutex(m)
}

func (op LockOp) call(lock func(), try func() bool, unlock func()) bool {
	switch {
	case op.Try:
		return try()
	case op.Release:
		unlock()
	default:
		lock()
	}
	return true
}
