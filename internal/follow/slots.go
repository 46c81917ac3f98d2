package follow

import (
	"slices"

	"xidlab/core"
)

// Slots hold what calls have returned or stored. A [Client] has those of the manager, and a [Follower] those of the
// specification.
type Slots struct {
	Snaps  []core.Snapshot
	Guards []core.Guard
	owners []core.Xid  // for which the snapshots were taken
	keys   [][]version // of each unique key
}

type version struct{ xmin, xmax core.Xid }

func newSlots(snaps, keys int) Slots {
	return Slots{
		make([]core.Snapshot, snaps), make([]core.Guard, snaps), make([]core.Xid, snaps), make([][]version, keys),
	}
}

func (s *Slots) keep(c *Call, snap core.Snapshot) {
	if s.Snaps[c.Dst], s.owners[c.Dst] = snap, c.Xid(); c.Op == RetainSnapshot {
		s.owners[c.Dst] = s.owners[c.Of]
	}
}

func (s *Slots) hold(c *Call, g core.Guard) {
	s.Guards[c.Dst] = g
	s.keep(c, g.Snapshot)
}

// Contents returns the xids of known that the snapshot in a slot includes. It leaves out the owner, which may still
// roll back. It reports false if the snapshot no longer answers.
func (s *Slots) Contents(slot int, known []core.Xid) (in core.XidSet, ok bool) {
	for _, x := range known {
		if x == s.owners[slot] {
			continue
		}
		yes, err := s.Snaps[slot].Lookup(x)
		if err != nil {
			return nil, false
		}
		if yes {
			in = append(in, x)
		}
	}
	slices.Sort(in)
	return in, true
}

// write does an Insert or a Delete, and reports whether it has written a version.
func (s *Slots) write(c *Call, m core.KeyReserver) bool {
	own := core.XidSet{c.Xid()}
	for i, v := range s.keys[c.Of] {
		if m.ReservesUniqueKey(v.xmin, v.xmax, own) {
			if c.Op == Delete {
				s.keys[c.Of][i].xmax = c.Xid()
			}
			return c.Op == Delete
		}
	}
	if c.Op == Insert {
		s.keys[c.Of] = append(s.keys[c.Of], version{xmin: c.Xid()})
	}
	return c.Op == Insert
}
