package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// Commit commits x. It costs one CAS on the status word, and one on the logical clock if a snapshot was taken within the
// clock's last 16 ticks. It retries only if another thread has changed the word.
func (m *Manager) Commit(x core.Xid) error {
	// This repeats the usual case of finish. With a call instead,
	// the workload txn takes 1.09 times as long on an AMD EPYC.
	if s := m.log.Cached(x); s.Has(x) {
		c := m.log.Cell(s, x)
		if w := status.Word(c.Load()); w.State() == status.InProgress && !s.Reused() {
			if _, ok := status.Decide(c, w, status.Committed, &m.clock); ok {
				return nil
			}
		} else if w.State() == status.Watched {
			return m.finish("commit", x, status.Committed)
		}
	}
	return m.finishSlow("commit", x, status.Committed)
}

// Rollback aborts x, at the cost of a Commit. If a reader has pushed x, it needs one more CAS (I21). An abort obtains a
// CSN too, so that a snapshot can tell which transactions were in progress when it was taken.
func (m *Manager) Rollback(x core.Xid) error {
	if s := m.log.Cached(x); s.Has(x) {
		c := m.log.Cell(s, x)
		// I21: only this word needs no Finishing. I13: a reused array has a higher bound in every word.
		if w := status.Word(c.Load()); w == s.Initial().Begun() {
			if _, ok := status.Decide(c, w, status.Aborted, &m.clock); ok {
				return nil
			}
		}
	}
	return m.finish("rollback", x, status.Aborted)
}

// finish commits or aborts x. op names the operation in an error.
func (m *Manager) finish(op string, x core.Xid, outcome status.State) error {
	if s := m.log.Cached(x); s.Has(x) { // fast path: one attempt of the commit step
		c := m.log.Cell(s, x)
		if w := status.Word(c.Load()); w.Open() && !s.Reused() {
			if w.NeedsFinishing(outcome) {
				if !c.CompareAndSwap(uint64(w), uint64(w.Finishing())) {
					return m.finishSlow(op, x, outcome)
				}
				w = w.Finishing()
			}
			if _, ok := status.Decide(c, w, outcome, &m.clock); ok {
				m.waiters.Wake(x) // I26
				return nil
			}
		}
	}
	return m.finishSlow(op, x, outcome)
}

func (m *Manager) finishSlow(op string, x core.Xid, outcome status.State) (err error) {
	for {
		s, c, w := m.log.Current().Load(x)
		if w.State() == status.Reserved {
			s, c, w, err = m.reloadReserved(op, x)
		}
		if err != nil {
			return err
		}
		if c != nil && m.finishWord(s, c, w, outcome) {
			m.waiters.Wake(x) // I26
			return nil
		}
		if !m.registered(x) {
			return core.FinishError(op, x, m.Status(x))
		}
		if outcome == status.Committed {
			return errRegistered(op, x)
		}
		// The SSI tracker refuses if x has finished, or its registration was incomplete. Then load x again.
		if m.ssi.Rollback((*host)(m), x) {
			return nil
		}
	}
}

// reloadReserved loads x again after its word was found Reserved. It fails if x was never handed out. If it returns a
// Reserved word, x is the first xid of a block, and the Begin that allocated x has not returned yet.
func (m *Manager) reloadReserved(op string, x core.Xid) (*commitlog.Segment, *status.Cell, status.Word, error) {
	for {
		s, c, w, allocated := m.loadAllocated(x)
		if !allocated {
			return nil, nil, 0, core.FinishError(op, x, core.Unallocated)
		}
		if w.State() != status.Reserved {
			return s, c, w, nil
		}
		if m.xids.IsFirst(x) {
			if c == nil {
				m.log.Extend(x) // x's Begin has not created the segment yet, so do it here
				s, c, w = m.log.Load(x)
			}
			return s, c, w, nil
		}
		if is := m.Status(x); is != core.Active {
			return nil, nil, 0, core.FinishError(op, x, is)
		}
	}
}

// finishWord repeats the commit step on the cell c, starting from its loaded word w, until the word is finished. It
// reports whether this call finished it. s is the segment of c, or nil. A Registered word is left to the SSI tracker.
func (m *Manager) finishWord(s *commitlog.Segment, c *status.Cell, w status.Word, outcome status.State) bool {
	for w.Unfinished() && !s.Reused() && w.State() != status.Registered {
		if w.State() == status.Moved {
			c, w = s.Follow(c)
		} else if w.Linked() {
			m.helpGroup(c, w)
			w = status.Word(c.Load())
		} else if w.NeedsFinishing(outcome) {
			c.CompareAndSwap(uint64(w), uint64(w.Finishing()))
			w = status.Word(c.Load())
		} else if _, ok := m.tryFinish(s, c, w, outcome); ok {
			return true
		} else if w = status.Word(c.Load()); w.Unfinished() {
			m.tally.Add(counter.FinishRetries, 1)
		}
	}
	return false
}

// tryFinish is the commit step, with a faster retry for the hardware clock.
//
// With that clock, every Status or OldestActive call pushes an active xid. If each retry read the clock
// again, a polling thread would have time to push again, and the commit could starve. So a retry takes the
// CSN just above the pushed bound:
//
//	I17 With the hardware clock, a call may reuse an earlier reading instead of obeying I1's order. Its
//	    CSN is then at least that reading, and above the lower bound in the word that it replaces.
//
// The commit then takes effect at its own clock reading or just after that of the last reader that pushed, whichever is
// later. Both instants lie within the call, and every reader that answered "in progress" has a CSN at or below the
// bound.
func (m *Manager) tryFinish(s *commitlog.Segment, c *status.Cell, w status.Word, outcome status.State) (uint64, bool) {
	csn, ok := status.Decide(c, w, outcome, &m.clock)
	for retries := uint64(1); !ok && m.clock.IsHardware(); retries++ {
		pushed := status.Word(c.Load())
		if pushed.State() != w.State() || s.Reused() { // the word has changed by something other than a push
			break
		}
		csn = max(csn, pushed.CSN()+1) // I3: later snapshots have CSNs above the pushed bound, so they see this commit
		if ok = c.CompareAndSwap(uint64(pushed), uint64(status.New(outcome, csn))); ok {
			m.tally.Add(counter.FinishRetries, retries)
		}
	}
	return csn, ok
}
