package sched

import "slices"

// A storeBuffer delays the plain stores of one thread, as total store order (TSO) does
// on amd64:
//
//   - Stores reach memory in program order, each at any later time (a flush).
//   - The owner's loads may overtake them, but see its own latest store.
//   - Every other atomic or lock operation is a barrier: it waits for an empty buffer.
//
// The search treats a buffer as one more thread, whose accesses are the flushes. With n
// threads, the buffer of thread i is thread n+i. A flush depends on the store that
// queued it, and a barrier on all earlier flushes of its thread.
//
// A load of the owner's own store returns the same value before and after the flush, so
// the two are independent; the load conflicts only with the write that follows the
// flush. So a buffer adds executions to DPOR only where another thread can observe
// the delay.
type storeBuffer struct {
	thread
	stores []plainStore // oldest first
}

type plainStore struct {
	to        *Uint64
	value     uint64
	clk, sync clock // of the owner at the store
	read      int32 // the owner's latest load of it, as an event, or -1
	where     detail
}

// StorePlain stores v in a through the current thread's store buffer. Outside an
// exploration it is an atomic store.
func StorePlain(a *Uint64, v uint64) {
	x := current()
	if x == nil {
		a.v.Store(v)
		return
	}
	t := x.cur
	if t.background { // it has no buffer
		a.Store(v)
		return
	}
	x.recordPrivate(x.step(buffered, &a.header, "Uint64"), buffered)
	t.seen = t.seen[:0]
	if x.detailed {
		x.note("StorePlain(%d), buffered", v)
	}
	if t.buffer == nil {
		x.addBuffers()
	}
	t.buffer.stores = append(t.buffer.stores, plainStore{a, v, t.clk, t.sync, -1, t.where})
	t.sync[t.id]++
	t.buffer.prepare()
}

// addBuffers gives each thread an empty buffer, at the first plain store or goroutine of an execution.
func (x *Execution) addBuffers() {
	for i, t := range x.threads[:x.bodies] {
		t.buffer = &x.buffers[i]
		*t.buffer = storeBuffer{thread{id: x.bodies + i, done: true, op: -1, pending: write}, t.buffer.stores[:0]}
		x.threads = append(x.threads, &t.buffer.thread)
	}
}

// prepare makes the flush of the oldest store b's pending access.
func (b *storeBuffer) prepare() {
	if b.done = len(b.stores) == 0; !b.done {
		b.on = b.stores[0].to.obj
	}
}

// flush writes the oldest buffered store of t to memory.
func (x *Execution) flush(t *thread) {
	b, cur := t.buffer, x.cur
	s, o := &b.stores[0], b.on
	b.clk.join(&s.clk)
	b.sync, b.where = s.sync, s.where
	x.cur = &b.thread
	x.record(o, write)
	s.to.v.Store(s.value)
	if x.detailed {
		x.note("flush of StorePlain(%d)", s.value)
	}
	x.cur = cur
	if s.read >= 0 {
		x.noteRead(o, s.read)
	}
	b.stores = slices.Delete(b.stores, 0, 1)
	b.prepare()
	t.followFlushes()
}

// atBarrier reports whether t's pending access must follow its plain stores.
func (t *thread) atBarrier() bool {
	return t.buffer != nil && t.pending != read && t.pending != buffered && t.pending != await && t.pending != sample
}

// followFlushes makes a pending barrier depend on t's flushes so far.
func (t *thread) followFlushes() {
	if t.atBarrier() {
		t.clk.join(&t.buffer.clk)
	}
}

// latestStore returns t's latest buffered store to o, or nil.
func (t *thread) latestStore(o *object) *plainStore {
	if t.buffer != nil {
		for i := len(t.buffer.stores) - 1; i >= 0; i-- {
			if s := &t.buffer.stores[i]; s.to.obj == o {
				return s
			}
		}
	}
	return nil
}

// readsOwn reports whether a load of o by t would return one of t's plain stores.
func (x *Execution) readsOwn(t *thread, o *object) bool {
	return t.buffer != nil && (t.latestStore(o) != nil || o.lastWrite >= 0 && int(x.events[o.lastWrite].thread) == t.buffer.id)
}

// loadBuffered is a load by a thread that may have made plain stores.
func (x *Execution) loadBuffered(a *Uint64) uint64 {
	t := x.cur
	o := x.step(read, &a.header, "Uint64")
	v := a.v.Load()
	if x.readsOwn(t, o) {
		i := x.recordPrivate(o, read)
		t.seen = append(t.seen, sighting{o, o.version})
		if s := t.latestStore(o); s != nil {
			v, s.read = s.value, i
		} else {
			x.events[i].private = false // it reads memory, which another thread may write
			x.noteRead(o, i)
		}
	} else {
		x.record(o, read)
	}
	if x.detailed {
		x.note("Load() = %d", v)
	}
	return v
}

// recordPrivate records an access that depends on no other thread, and returns its event.
func (x *Execution) recordPrivate(o *object, k kind) int32 {
	t := x.cur
	t.clk[t.id]++
	x.events = append(x.events, event{thread: int8(t.id), op: t.op, kind: k, private: true, n: t.clk[t.id], node: x.node, set: -1, obj: o, clk: t.clk})
	return int32(len(x.events) - 1)
}

// successor returns the thread that goes on if nothing is preempted, or -1 at the start:
// the last thread's buffer until it is empty, then that thread. So it takes a preemption
// to delay a store.
func (x *Execution) successor() int {
	if len(x.events) == 0 {
		return -1
	}
	t := x.threads[x.actor(x.lane(int(x.events[len(x.events)-1].thread)))]
	if t.buffer != nil && !t.buffer.done {
		return t.buffer.id
	}
	return t.id
}
