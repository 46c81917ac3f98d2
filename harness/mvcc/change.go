package mvcc

import "xidlab/core"

// An effect is what an edit has done to a chain. It is zero if the edit has only removed committed versions.
type effect struct {
	marks     bool     // it has added, replaced or removed a mark or a CSN
	unsettled int      // so many of the newest versions may have a new creator or CSN, and need new backlog entries
	committed core.Xid // if the edit has only recorded the commit of this xid, the copy gets creator in its place
	creator   uint64
}

// change runs every edit of a chain, under its latch. It then updates what depends on the versions: the accounts of
// the arrays, the row's copy, and the backlog. Only a hint bit may be set elsewhere, because it changes no answer.
// at is the chain's place if the edit is a write. Otherwise it is nil, and a chain outside the backlog stays there.
func (d *striped[V]) change(c *chain[V], at *place, edit func() effect) {
	length, capacity := len(c.versions), cap(c.versions)
	e := edit()
	if len(c.versions) != length && cap(c.versions) > inlineVersions {
		d.arrays.account(c, length, capacity)
	}
	switch {
	case !e.marks:
		return
	case c.copy == nil:
	case e.committed != core.None:
		c.copy.rename(e.committed, e.creator)
	default:
		c.publish()
	}
	if at != nil {
		d.enlist(entry[V]{c, *at}, visitsPerWrite)
	} else if c.settled > 0 || c.inHorizon != 0 {
		c.settled = min(c.settled, int32(max(len(c.versions)-1-e.unsettled, 0)))
		d.revisit(c)
	}
}

// grow appends a version that x has created, and returns it. Only an edit may call it.
func (d *striped[V]) grow(c *chain[V], x core.Xid) *version[V] {
	c.versions = append(c.versions, version[V]{})
	v := &c.versions[len(c.versions)-1]
	v.xmin, v.number = x, d.number()
	return v
}
