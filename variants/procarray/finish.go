package procarray

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
)

// finish commits or aborts: it writes pg_xact, then clears the transaction's slots.
func (m *Manager) finish(f contract.Finish) (uint64, error) {
	m.xact.record(&f)
	if !m.procArrayLock.TryLock() {
		return m.groupClear(nil, f)
	}
	at, err := m.clear(&f)
	m.procArrayLock.Unlock()
	return at, err
}

// clear needs procArrayLock exclusively.
func (m *Manager) clear(f *contract.Finish) (uint64, error) {
	slot, status := m.locate(f.Xid)
	at, err := m.book.Decide(f, status) // I3
	if err != nil {
		return 0, err
	}
	a := m.array.Read()
	a.vacate(slot)
	xmax := max(*m.xmax.Read(), f.Xid+1)
	for _, x := range f.Subs {
		a.vacate(a.find(x))
		xmax = max(xmax, x+1)
	}
	*m.xmax.Write() = xmax // I2
	m.cleared.Store(m.cleared.Load() + 1 + uint64(len(f.Subs)))

	if excess := len(m.array.Read().xids) - m.idleSlots; excess > 0 && excess > m.running()*5/4 {
		large := cap(m.array.Read().xids) > ledger.SmallBuffer
		m.xidGenLock.Lock()
		m.array.Write().compact(m.running())
		m.xidGenLock.Unlock()
		if large {
			m.connections.WhileIdle((*backend).dropSnapshot)
			for _, s := range *m.sessions.Read() {
				s.seat.Write().cache = cache{}
			}
		}
	}
	return at, nil
}

// A member is a connection's place in a group clear. Its request belongs to the
// group's leader from the push until the leader unlocks pending.
type member struct {
	request sync.Cell[request]
	pending sync.Mutex // the backend's semaphore; predict can simulate a mutex, but not a channel
}

type request struct {
	finish contract.Finish
	next   *member
	at     uint64
	err    error
}

// groupClear queues f. The thread that finds the stack empty leads the group. A caller
// without a session passes nil, and borrows a connection.
func (m *Manager) groupClear(me *member, f contract.Finish) (uint64, error) {
	if me == nil {
		c := m.connections.Acquire()
		defer c.Unlock()
		me = &c.State.member
	}
	me.pending.Lock()
	var top *member
	for pushed := false; !pushed; {
		top = m.clearGroup.Load()
		*me.request.Write() = request{finish: f, next: top}
		pushed = m.clearGroup.CompareAndSwap(top, me)
	}
	if top == nil {
		m.lead()
	}
	me.pending.Lock() // sleeps until the leader has cleared f
	defer me.pending.Unlock()
	r := me.request.Read()
	return r.at, r.err
}

// lead clears every finish that is queued by the time it gets the lock.
func (m *Manager) lead() {
	m.procArrayLock.Lock()
	group := m.clearGroup.Swap(nil) // I4: the next push starts a new group
	for p := group; p != nil; {
		r := p.request.Write()
		r.at, r.err = m.clear(&r.finish)
		p = r.next
	}
	m.procArrayLock.Unlock()
	for group != nil {
		next := group.request.Read().next // a woken member may reuse its request
		group.pending.Unlock()
		group = next
	}
}

// An xactPage is the current page of pg_xact, two bits per xid, under XactSLRULock.
// It is written for its cost only: readers are assumed to find hint bits.
type xactPage struct {
	lock sync.Mutex
	bits sync.Cell[[xactPageBytes]byte]
}

const xactPageBytes = 8192

func (p *xactPage) record(f *contract.Finish) {
	const committed, aborted = 1, 2
	outcome := byte(committed)
	if f.Kind.Aborts() {
		outcome = aborted
	}
	p.lock.Lock()
	p.set(f.Xid, outcome)
	for _, x := range f.Subs {
		p.set(x, outcome)
	}
	p.lock.Unlock()
}

func (p *xactPage) set(x core.Xid, outcome byte) {
	b, shift := &p.bits.Write()[x/4%xactPageBytes], x%4*2
	*b = *b&^(3<<shift) | outcome<<shift
}
