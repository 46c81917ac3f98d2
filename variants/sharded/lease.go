package sharded

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A lease gives one session at a time the use of a cache (I12).
//
// A cache can keep tens of kilobytes alive, and a session cannot know that it is about to become idle. So no session
// points to a cache between its calls. The manager has them instead, and their number depends only on the processors.
//
// A lease starts in Manager.leases, from which a session borrows it for one snapshot. A busy session saves those calls
// by putting the lease into a slot, with itself as the holder. That lease never changes its holder, and never returns
// to the pool. Another session may replace it in the slot at any time. The holder then completes its current snapshot
// undisturbed, and borrows again for the next one. The Go GC frees the replaced lease.
type lease struct {
	holder *ticket // nil in the pool; written only before the lease enters a slot
	cache  sync.Cell[cache]
	_      [line]byte
}

// A ticket identifies the holder of a lease by its address, without keeping that session in memory.
type ticket struct{ _ byte }

// A slot has the lease of the session that was last busy on one processor, or nil.
type slot struct {
	lease atomic.Pointer[lease]
	_     [line - 8]byte
}

// A tenancy is a session's claim to a lease.
type tenancy struct {
	slot     *slot // where the session has put a lease, or nil
	ticket   *ticket
	borrowed int // snapshots since then
}

// held returns the lease that the session holds, or nil.
func (t *tenancy) held() *lease {
	if t.slot != nil {
		if l := t.slot.lease.Load(); l.holder == t.ticket { // I12
			return l
		}
		t.slot = nil
	}
	return nil
}

// snapshot is [cache.snapshot] with a held or a borrowed lease. The session has a home.
func (s *session) snapshot(snap *core.Snapshot) hidden {
	m, t := s.m, &s.tenancy
	if l := t.held(); l != nil {
		return l.cache.Write().snapshot(m, snap, s.xid)
	}
	l, ok := m.leases.Get().(*lease)
	if !ok {
		l = new(lease)
	}
	h := l.cache.Write().snapshot(m, snap, s.xid)
	place := &s.home.slot
	if t.borrowed++; t.borrowed == ledger.Borrows {
		place = &m.guards[sync.Processor(len(m.guards))].slot // the session may have left the processor of its home
	} else if place.lease.Load() != nil {
		m.leases.Put(l) // I12: after the snapshot
		return h
	}
	l.holder = new(ticket)
	*t = tenancy{slot: place, ticket: l.holder}
	place.lease.Store(l)
	return h
}
