package sharded

import (
	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/ledger"
)

// The claims are the state of the horizon and of the prunes, beside the guards and the active Xids.
type claims struct {
	pins     ledger.Pins
	answered core.Xid   // the largest horizon that was ever returned
	cursors  []core.Xid // by class; the buffer of floor

	forgot   uint64        // the instant when something was last forgotten
	deferred ledger.Prunes // those that wait for older guards
	drops    ledger.Prunes // the instants of forgetting at which guards kept the forgotten Xids in the shards
	spared   bool          // the last prune left a pinned Xid in a shard, see [ledger.Aborts.Unpin]
}

// A hidden is the set of Xids that were unfinished for a snapshot. The zero value stands for no snapshot.
type hidden struct {
	at   uint64
	rest core.Xid // every Xid from here on
	view *view    // has the smaller ones, if it is not nil
}

func (h hidden) exists() bool { return h.rest != core.None }

// covers reports whether h exists and is at least as old as other. What has not passed h has then not passed other.
func (h hidden) covers(other hidden) bool { return h.exists() && h.at <= other.at }

// older returns the older of two snapshots, either of which may not exist.
func (h hidden) older(other hidden) hidden {
	if other.exists() && !h.covers(other) {
		return other
	}
	return h
}

// hiddenFrom returns the zero value for a snapshot that m did not take.
func (m *Manager) hiddenFrom(s *core.Snapshot) hidden {
	v, _, low, high, at := s.Parts()
	switch v := v.(type) {
	case *view:
		if v.m == m {
			return hidden{at, high, v}
		}
	case *solid:
		if (*Manager)(v) == m {
			return hidden{at, low, nil}
		}
	case *idle:
		if (*Manager)(v) == m {
			return hidden{at, high, nil}
		}
	}
	return hidden{}
}

// OldestRequired implements [core.Retainer] in O(shards + processors) amortised, plus O(1) for each session that has
// had a guard since the last call. It holds one guard shard or one shard at a time. [guardShard] explains why the
// result is safe.
func (m *Manager) OldestRequired() (core.Xid, bool) {
	m.horizon.Lock()
	defer m.horizon.Unlock()
	active := m.oldestUnfinished() // I8: before the guards
	oldest := m.scanGuards()
	h := m.answer(active, oldest)
	return h, h < m.bound()
}

// answer returns and records the horizon, given the oldest active Xid and the oldest protected snapshot. A later snapshot
// hides no more than an earlier one, so no other matters. It needs horizon.
func (m *Manager) answer(active core.Xid, oldest hidden) core.Xid {
	x, c := active, m.claims.Write()
	if p, ok := c.pins.Oldest(); ok {
		x = min(x, p)
	}
	if oldest.exists() {
		x = m.floor(oldest, c.answered, x) // no horizon has passed a live guard, so no search repeats an earlier one
	}
	c.answered = max(c.answered, x)
	return x
}

// passed reports whether a horizon that was returned is above a commit that h hides. Nothing below such a horizon is
// active. It needs horizon.
func (m *Manager) passed(h hidden) bool {
	answered := m.claims.Read().answered
	return m.floor(h, core.None, answered) < answered
}

// floor returns the smallest Xid of h below limit that has committed since, or limit. Nothing below limit is active,
// and the caller knows that there is no such Xid below from. It needs horizon, so that no prune forgets an abort (I11),
// and no shard's lock.
func (m *Manager) floor(h hidden, from, limit core.Xid) core.Xid {
	if h.view == nil {
		from = max(from, h.rest)
	}
	if from >= limit {
		return limit
	}
	cursors := m.claims.Write().cursors
	for k := range cursors {
		cursors[k] = m.after(k, from)
	}
	// The classes advance in turns: none runs far beyond the commit that another finds.
	for moved := true; moved; {
		moved = false
		for k, x := range cursors {
			if h.view != nil && x < limit {
				x = h.view.next(x)
			}
			if cursors[k] = x; x >= limit {
				continue
			}
			if next, aborted := m.skipAborts(x, h.at); aborted {
				cursors[k], moved = next, true
			} else {
				limit = x
			}
		}
	}
	return limit
}

// skipAborts reports whether x, which has finished since the instant at, has aborted. If so, it returns an Xid of that
// class above x such that all between the two have aborted too.
func (m *Manager) skipAborts(x core.Xid, at uint64) (next core.Xid, aborted bool) {
	if m.indexes[m.class(x)].RulesOut(x, at) {
		return x, false
	}
	s := m.shard(x)
	s.mu.Lock()
	defer s.mu.Unlock()
	aborts := &s.fates.Read().aborts
	aborted = aborts.Has(x)
	if invariants.Enabled && m.status(s, x) == core.Active {
		panic("sharded: the xid at which a snapshot holds the horizon is active")
	}
	return aborts.Skip(x), aborted
}
