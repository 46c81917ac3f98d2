package epoch

import (
	"xidlab/core"
	"xidlab/variants/epoch/internal/counter"
	"xidlab/variants/epoch/internal/status"
)

// CommitGroup commits all of xs at one CSN, or none of them. It costs two CASes per member and one for the group, and
// allocates one object, or two above five members. If the caller stalls, other threads complete the group.
func (m *Manager) CommitGroup(xs ...core.Xid) error {
	const op = "group commit"
	switch len(xs) {
	case 0:
		return nil
	case 1:
		return m.finish(op, xs[0], status.Committed)
	}
	_, err := m.commitGroup(op, status.NewGroup(xs))
	return err
}

// commitGroup commits g, and returns its CSN. It is the multi-word CAS of Harris, Fraser and Pratt (DISC
// 2002). It replaces the members' words by links to g, in ascending order, and then commits g's own word
// by the usual commit step. If a member has finished, it aborts g, and the others become active again.
//
// The group commits when it obtains its final CSN. All members are linked by then, so a reader's push either came
// before that instant, or changed g's word and made the commit step retry (I1). A thread that wants to finish a linked
// member first completes the member's group. That group has already linked all its smaller members, so helping moves
// only to larger xids, and cannot form a cycle.
//
// A stalled helper cannot link a member after g has ended, because its CAS expects a word that it loaded while g was
// undecided. If g has committed, the member has finished. If g has failed at some member, the smaller members were
// linked and now have new words (I12), and no helper reaches the larger ones.
func (m *Manager) commitGroup(op string, g *status.Group) (uint64, error) {
	for i, x := range g.Members {
		if x != g.Registered || x == core.None {
			if err := m.checkMember(op, x); err != nil {
				return 0, err
			}
		}
		if i > 0 && x == g.Members[i-1] {
			if x == g.Registered {
				return 0, errRegistered(op, x)
			}
			if s := m.Status(x); s != core.Active {
				return 0, core.FinishError(op, x, s)
			}
			return 0, &core.XidError{Op: op, Xid: x, Status: core.Active, Err: core.ErrDuplicate}
		}
	}
	entry := m.words.Enter(g)
	outcome := m.decideGroup(g)
	for _, x := range g.Members {
		if _, c, w := m.log.Load(x); w == g.Link(x) {
			c.CompareAndSwap(uint64(w), uint64(w.Unlinked(outcome)))
		}
	}
	entry.Store(nil) // g can leave the table: no link to it is left, and none can appear (I12)
	if outcome.State() == status.Committed {
		m.waiters.WakeGroup(core.None, g.Members) // I26: a waiter that has found a link has entered its channel by now
		return outcome.CSN(), nil
	}
	for _, x := range g.Members {
		// Check the registration before the status: if x stops being registered in between, x has finished, and Status says
		// so.
		if x != g.Registered && m.registered(x) {
			return 0, errRegistered(op, x)
		}
		if s := m.Status(x); s != core.Active {
			return 0, core.FinishError(op, x, s)
		}
	}
	panic("epoch: a group failed although all its members are active")
}

// checkMember returns why x cannot join a group, or nil if x is active and has a cell.
func (m *Manager) checkMember(op string, x core.Xid) (err error) {
	_, c, w := m.log.Load(x)
	if w.State() == status.Reserved {
		_, c, w, err = m.reloadReserved(op, x)
	}
	switch {
	case err != nil:
		return err
	case c == nil || !w.Unfinished():
		return core.FinishError(op, x, m.Status(x))
	case w.State() == status.Registered || w.State() == status.RegisteredLink:
		return errRegistered(op, x)
	}
	return nil
}

// decideGroup commits or aborts g, and returns its outcome. Any thread may call it.
func (m *Manager) decideGroup(g *status.Group) status.Word {
	for _, x := range g.Members {
		if !m.link(g, x) {
			m.words.Abort(g)
			return g.Load()
		}
	}
	m.finishWord(nil, &g.Cell, g.Load(), status.Committed)
	return g.Load()
}

// link makes the word of x a link to g. It fails if x has finished, if x is serializable and g is not
// its commit, or if g is decided.
func (m *Manager) link(g *status.Group, x core.Xid) bool {
	for {
		_, c, w := m.log.Load(x)
		if w == g.Link(x) {
			return true
		}
		if !w.Unfinished() || w.State() == status.Registered && x != g.Registered {
			return false
		}
		if !g.Load().Unfinished() { // I12: if g is still undecided here, w was loaded before g ended
			return false
		}
		if w.Linked() {
			m.helpGroup(c, w)
		} else if c.CompareAndSwap(uint64(w), uint64(g.Link(x))) {
			return true
		}
	}
}

// helpGroup decides the group behind the link w, which was loaded from c, and removes the link.
func (m *Manager) helpGroup(c *status.Cell, w status.Word) {
	if g := m.words.Group(w); g != nil {
		m.tally.Add(counter.GroupHelps, 1)
		m.decideGroup(g)
		m.words.Resolve(c, w)
	}
}
