package hekaton

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
	"xidlab/variants/internal/slots"
)

// A Manager is a [core.SessionManager] with one counter, and no record of finished transactions.
//
// A commit obtains its end timestamp from the clock, and writes it into its versions as their stamp. A
// snapshot is a value of the clock, and includes the stamps up to that value. For example, a transaction
// creates a version and commits at 8. A reader at 7 or 9 usually finds the stamp 8, and compares.
//
// A reader that comes before the write-back finds the xid instead, and asks the writer's slot. The latch
// of the version keeps the write-back from finishing, so the slot still describes that transaction (I2).
// If the slot says active, the end timestamp will be above the reader's time (I1). If it says preparing,
// either order is possible, and the reader waits for the timestamp.
//
// The horizon bounds stamps only. Every xid is above every stamp, so vacuum leaves a version alone until
// its write-back. A transaction without a guard therefore does not hold the horizon back.
type Manager struct {
	_     [128]byte
	clock atomic.Uint64 // the latest end timestamp
	_     [128]byte
	slots slots.Table[slot]
}

// A slot is one entry of the transaction table. It fills a pair of cache lines.
type slot struct {
	end  atomic.Uint64 // active, preparing, or the end timestamp during write-back
	hold atomic.Uint64 // at most the first stamp that is invisible to the guard, with the flag exact; 0 without one
	last uint64        // the upper part of the slot's latest xid; only the slot's session uses it
	_    [104]byte
}

// The values of slot.end that are not timestamps.
const (
	active    = 0
	preparing = 1<<64 - 1
)

// exact is set in a hold that is the guard's time plus one.
const exact = 1 << 63

// xidFlag is set in every xid and in no stamp. The clock would need centuries to reach it.
const xidFlag = (core.MaxXid + 1) / 2

// New returns a manager without transactions.
func New() *Manager { return new(Manager) }

// Open implements [core.SessionManager]. It panics if [Manager.MaxOpen] sessions are open.
func (m *Manager) Open(writeBack func(x, stamp core.Xid)) core.Session {
	s := &session{m: m, writeBack: writeBack}
	s.Slot, s.own = m.slots.Take()
	return s
}

// MaxOpen returns the limit of open sessions.
func (*Manager) MaxOpen() int { return slots.Max }

// Horizon implements [core.SessionManager]. It reads one word of every slot.
func (m *Manager) Horizon() core.Xid {
	horizon := m.clock.Load() + 1 // first, so a guard that the scan misses reads a later time (I3)
	for _, s := range m.slots.All() {
		if hold := s.hold.Load(); hold != 0 {
			horizon = min(horizon, hold&^exact)
		}
	}
	return core.Xid(horizon)
}

// Lists implements [core.GuardLister].
func (m *Manager) Lists(outer core.GuardLister) bool { return outer == m }

// GuardCSNs implements [core.GuardLister]. It reads one word of every slot.
func (m *Manager) GuardCSNs() (csns []uint64, from uint64) {
	from = m.clock.Load() // first, as in Horizon
	for _, s := range m.slots.All() {
		if hold := s.hold.Load(); hold&exact != 0 {
			csns = append(csns, hold&^exact-1)
		} else if hold != 0 {
			from = min(from, hold-1) // its Retain may have read any time from there on (I3)
		}
	}
	return csns, from
}
