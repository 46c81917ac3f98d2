package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// Snapshot loads the directory, the bound and the clock; if no snapshot has
// been taken since the last commit it marks the clock. It allocates nothing.
// Lock-free: a retry means that a block of xids was allocated meanwhile.
func (m *Manager) Snapshot(self core.Xid) (snap core.Snapshot) {
	fast := self == core.None
	if !fast {
		s := m.cached(self).Load()
		fast = s.has(self) && word(s.word(self, m.stride).Load()).tag() != reserved
	}
	d, next := m.dir.Load(), m.next.Load()
	high := core.Xid(max(next&^parity, 1)) // as bound: due is at most MaxXid
	if fast && uint64(high) < m.low.due.Load() && d.pending == nil {
		low := core.Xid(m.low.xid.Load()) // I16: before the clock
		at := m.clock.capture()
		if m.dir.Load() == d && m.next.Load() == next { // I5
			core.SetSnapshot(&snap, d, self, max(low, d.settled), high, at)
			return snap
		}
		m.count(snapshotRetries)
	}
	d, owner, low, high, at := m.instantRare(self)
	core.SetSnapshot(&snap, d, owner, low, high, at)
	return snap
}

// instant is Snapshot for Retain, which needs the CSN too. It repeats the fast path and
// returns the parts in registers: if either called the other, it would pay for a call or
// for a copy through memory.
func (m *Manager) instant(self core.Xid) (d *directory, owner, low, high core.Xid, at uint64) {
	fast := self == core.None
	if !fast {
		s := m.cached(self).Load()
		fast = s.has(self) && word(s.word(self, m.stride).Load()).tag() != reserved
	}
	d, next := m.dir.Load(), m.next.Load()
	high = core.Xid(max(next&^parity, 1)) // as bound: due is at most MaxXid
	if fast && uint64(high) < m.low.due.Load() && d.pending == nil {
		low = core.Xid(m.low.xid.Load()) // I16: before the clock
		at = m.clock.capture()
		if m.dir.Load() == d && m.next.Load() == next { // I5
			return d, self, max(low, d.settled), high, at
		}
		m.count(snapshotRetries)
	}
	return m.instantRare(self)
}

func (m *Manager) instantRare(self core.Xid) (d *directory, owner, low, high core.Xid, at uint64) {
	if due := m.low.due.Load(); m.next.Load()&^parity >= due {
		m.advanceLow(due)
	}
	low = core.Xid(m.low.xid.Load()) // I16: before the clock
	for {
		handedOut := self == core.None || m.handedOut(self)
		d, high, at := m.capture()
		if !handedOut {
			if m.handedOut(self) {
				continue // it may have begun before or after the capture
			}
			self = core.None // a pure reader
		}
		// Whether self is still active need not be asked: of a committed self
		// the log says the same as ownership, and of an aborted one RolledBack
		// does.
		return d, self, max(low, d.settled), high, at
	}
}

// handedOut reports whether a Begin has got x by now.
func (m *Manager) handedOut(x core.Xid) bool {
	_, _, w := m.load(x)
	return w.tag() != reserved || m.first(x) && x < m.PeekNext()
}

// capture returns a directory, a bound and a number of one instant (I5): bound
// and directory never return to an old value, so if they are the same before
// and after, they were current when the number was captured.
func (m *Manager) capture() (d *directory, high core.Xid, at uint64) {
	d, next := m.dir.Load(), m.next.Load()
	for {
		at = m.clock.capture()
		d2, next2 := m.dir.Load(), m.next.Load()
		if d2 == d && next2 == next {
			high = bound(next)
			if g := d.pending; g == nil || high <= g.to || !g.jumped(m) || g.number.Load() != 0 && m.numberOf(g) <= at {
				return d, high, at
			}
			m.numberOf(d.pending) // I9: help, and capture a number that includes it
		}
		d, next = d2, next2
		m.count(snapshotRetries)
	}
}

// RolledBack looks in the snapshot's own directory; in the current one for an
// owner that began later (see core.Snapshot.WithOwner), or whose word is reused.
func (d *directory) RolledBack(x core.Xid, at uint64) (bool, error) {
	own := x < d.end()
	for {
		on := d
		if !own {
			on = d.m.dir.Load()
		}
		s, c, w := on.load(x)
		if s.reused() {
			own = false
			continue
		}
		if !own && c == nil && w == newWord(committed, 0) {
			// Nothing is left of its word: it has committed, or been forgotten,
			// and if so, then perhaps after the snapshot; but not if all that is
			// lost had happened by then, as it had if a guard protects the
			// snapshot (I14).
			if d.m.forgot.Load() > at && on.collapsed > at {
				d.m.count(refusals)
				return false, core.ErrTooOld
			}
			return false, nil
		}
		switch w.tag() {
		case committed, sealed:
			return false, nil
		case forgotten:
			return w.number() > at, nil
		case aborted:
			return on.forgottenAt(x, w, at) > at, nil
		default:
			if c == nil || d.m.raise(c, w, d.m.clock.present()) {
				return false, nil
			}
		}
	}
}

// InProgress walks the words between the settled mark and the bound.
func (d *directory) InProgress(low, high core.Xid, at uint64) (core.XidSet, error) {
	var set core.XidSet
	tooOld := false
	note := func(x core.Xid, w word) {
		if w.unfinished() || w.number() > at {
			set = append(set, x)
			// The abort's own CSN is lost. No guard is older than a rule that was swept.
			tooOld = tooOld || w.tag() == forgotten
		}
	}
	d.spans(low, high, true, nil, func(s *segment, from, end core.Xid) bool {
		if s != nil && s.collapsed() {
			return true // all of it had finished when d was installed
		}
		known := len(set)
		for x := from; x < end; x++ {
			note(x, d.m.wordAt(s.cell(x, d.stride), at))
		}
		if !s.reused() {
			return !tooOld
		}
		set, tooOld = set[:known], false
		var f *frame
		if s = d.m.dir.Load().segment(from); s != nil {
			f = s.outcome.frame.load()
		}
		if f == nil { // all had finished, by a CSN that a guarded snapshot has reached
			tooOld = d.m.dir.Load().collapsed > at
		}
		for x := from; x < end && f != nil; x++ {
			note(x, f.word(d.place(x)))
		}
		return !tooOld
	})
	if tooOld {
		d.m.count(refusals)
		return nil, core.ErrTooOld
	}
	return set, nil
}

// wordAt returns the word of c, which may be nil (I4). If that is unfinished, it makes sure that
// it finishes above at.
func (m *Manager) wordAt(c *atomic.Uint64, at uint64) word {
	for c != nil {
		if w := word(c.Load()); !w.unfinished() || m.raise(c, w, at) {
			return w
		}
	}
	return reserved
}
