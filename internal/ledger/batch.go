package ledger

import "xidlab/core"

// A Cut is what a snapshot of a manager with locks knows without taking one.
type Cut struct {
	Active  []core.Xid   // in any order
	Lists   [][]core.Xid // further active Xids, for a manager that keeps several lists
	Listed  core.Xid     // an Xid below it had finished, unless it is in Active or Lists
	Indexes []Index      // by class; a power of two
}

// A filter has bit x%(64*filterWords) set for each active x.
type filter [filterWords]uint64

func (f *filter) add(xs []core.Xid) {
	for _, x := range xs {
		f[x/64%filterWords] |= 1 << (x % 64)
	}
}

// VisiblePrefix implements [core.BatchView] for s, whose cut is c. The Xids of more count as part of c.Active. Unlike a
// field, they can stay on the caller's stack.
func (c Cut) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool, more ...core.Xid) (n int) {
	_, _, low, _, at := s.Parts()
	visible = visible[:len(rows)]
	for ; n < len(rows) && rows[n].Xmin < low && rows[n].Xmax == core.None; n++ {
		visible[n] = true
	}
	count := len(c.Active)
	for _, list := range c.Lists {
		count += len(list)
	}
	if count > 4*(len(rows)-n) {
		c.Active, c.Lists, c.Listed = nil, nil, low // a search for each row is cheaper than the filter
	}
	var active filter
	active.add(c.Active)
	active.add(more)
	for _, list := range c.Lists {
		active.add(list)
	}
	for ; ; n++ {
		n += c.committedPrefix(&active, low, at, rows[n:], visible[n:])
		if n == len(rows) {
			return n
		}
		created, err := s.Lookup(rows[n].Xmin)
		deleted := false
		if created && rows[n].Xmax != core.None {
			deleted, err = s.Lookup(rows[n].Xmax)
		}
		if err != nil {
			return n
		}
		visible[n] = created && !deleted
	}
}

// committedPrefix decides rows while a bit test and a probe of the index prove that their
// creator and any deleter had committed. The loop makes no call.
func (c *Cut) committedPrefix(active *filter, low core.Xid, at uint64, rows []core.Version, visible []bool) int {
	visible = visible[:len(rows)]
	for i, row := range rows {
		for x := row.Xmin; ; x = row.Xmax {
			if x >= low {
				if x >= c.Listed || active[x/64%filterWords]&(1<<(x%64)) != 0 {
					return i
				}
				if t := c.Indexes[int(x)&(len(c.Indexes)-1)].table.Load(); t != nil { // Index.RulesOut
					w := t.class.word(x)
					if s, _ := t.find(w.key); s.bits.Load()&w.bits != 0 || t.lost.covers(x, at) {
						return i // also for the bits of a slot that was free, which only costs time
					}
				}
			}
			if row.Xmax == core.None || row.Xmax == x {
				break
			}
		}
		visible[i] = row.Xmax == core.None
	}
	return len(rows)
}
