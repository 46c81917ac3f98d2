package mvcc

import "xidlab/core"

// visit removes what it can from a dirty chain, and reports whether the chain stays dirty.
func (d *striped[V]) visit(e entry[V], released map[*chain[V]]uint64, p *pass, buries bool) (dirty bool) {
	c, undecided, from := e.chain, len(p.undecided), 0
	if c.inHorizon != 0 && c.settled > 0 && !c.versions[1].committedBy(p.oldest, p) {
		from = int(c.settled)           // neither the horizon nor the oldest read point frees an earlier version
		if csn, ok := released[c]; ok { // but the end of another reader does
			from = c.settledBelow(csn, p)
		}
	}
	d.change(c, nil, func() (e effect) { from, e = c.compact(from, p); return e })
	n, rest := len(c.versions), c.versions[c.settled:] // the chain is idle if these need no further visit
	idle := n == 0 || len(rest) == 1 && rest[0].xminHint == committed && rest[0].xmax == core.None
	switch c.visits--; {
	case idle && n <= 1: // it leaves the backlog; a reader that still has it will find nothing to do
		if d.horizon.remove(c.inHorizon); c.inAhead != 0 {
			d.byCSN.ahead.remove(c.inAhead)
		}
		if c.visits = 0; n == 0 && (c.buried == 0 || !buries) && c.copy == nil {
			d.chains.remove(e.place)
		}
	case idle, c.visits == 0: // it only waits
		c.visits = 0
		d.park(e, from, p)
		d.watch(c, p.undecided[undecided:], p)
	case c.inHorizon != 0, n > p.reread: // a hot row has no last visit, but the next one must not read all this again
		d.park(e, from, p)
	}
	return c.visits > 0
}

// committedAt returns the CSN of the version's creator, or 0 if the store does not know it.
func (v *version[V]) committedAt(p *pass) uint64 {
	if p.stamps && v.xminHint == committed {
		return uint64(v.xmin)
	}
	return v.csn.get()
}

// committedBy reports whether that CSN is known and at most csn. An unknown one wraps around.
func (v *version[V]) committedBy(csn uint64, p *pass) bool { return v.committedAt(p)-1 < csn }

// groupBefore returns the start and the CSN of the group that ends before the version i. The first one may have no CSN.
func (c *chain[V]) groupBefore(i int, p *pass) (start int, csn uint64) {
	for start = i; start > 0 && csn == 0; csn = c.versions[start].committedAt(p) {
		start--
	}
	return start, csn
}

// compact reads the versions from the index from on. It returns from, or a lower index if it had to look further back;
// park must start there. It removes the marks of aborted writers, and two kinds of committed versions:
//   - A version whose deleter has committed below the horizon.
//   - A group that no read point sees. The commits in a chain have ascending CSNs, so a group is visible only from its
//     own CSN on, and below that of the next group. The last group stays even if it is deleted, because writers need it
//     to find conflicts. The field buried stays too, because an older guard does not see the deletions in a group.
func (c *chain[V]) compact(from int, p *pass) (_ int, e effect) {
	vs, first := c.versions, from
	for i := len(vs) - 1; i > 0 && from == 0 && p.oldest > 0; i-- { // fast path for the groups before all read points
		if vs[i].committedBy(p.oldest, p) {
			mustNotSee(p, vs[:i])
			first = i
			break
		}
	}
	kept, settled := from, 0
	p.open = core.None
	for i := first; i < len(vs); i++ {
		v := &vs[i]
		if csn := v.committedAt(p); i > first && csn != 0 && csn <= p.points.from {
			start, since := c.groupBefore(kept, p)
			if from = min(from, start); start < kept && p.points.next(since) >= csn {
				mustNotSee(p, vs[start:kept])
				if start > 0 && vs[start-1].xmax == vs[start].xmin { // whoever sees that replacement sees v too
					if v.xmin < vs[start].xmin { // the horizon can now pass that version sooner
						from = min(from, start-1)
					}
					vs[start-1].xmax, vs[start-1].xmaxHint = v.xmin, committed
				}
				kept, settled = start, min(settled, start)
			}
		}
		if i == int(c.settled) {
			settled = kept
		}
		if p.resolve(v.xmin, &v.xminHint) == aborted {
			e.marks = true // the copy must lose the mark before the prune, which would make it visible
			continue
		}
		if v.xmax != core.None {
			if v.xmaxHint == unknown && c.replaced(i) && vs[i+1].xminHint == committed {
				v.xmaxHint = committed
			}
			switch deleter := p.resolve(v.xmax, &v.xmaxHint); {
			case deleter == aborted:
				v.xmax, v.deletion, e.marks = core.None, 0, true
			case deleter == committed && v.xmax < p.bound:
				mustNotSee(p, vs[i:i+1])
				c.buried = max(c.buried, v.deletion)
				continue
			}
		}
		if kept < i {
			vs[kept] = *v
		}
		kept++
	}
	clear(vs[kept:])
	p.visited, p.read, p.removed = p.visited+1, p.read+len(vs)-from, p.removed+len(vs)-kept
	c.versions, c.settled = vs[:kept], int32(max(min(settled, kept-1), 0))
	return from, e
}
