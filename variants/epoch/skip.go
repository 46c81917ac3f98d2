package epoch

import "xidlab/core"

// lastCSN returns a CSN by which everything in s, which may be nil, had finished: never
// if it has words, and 0 if every guard has reached it.
func (s *segment) lastCSN() uint64 {
	switch {
	case s == nil || s.passed():
		return 0
	case s.collapsed():
		return s.outcome.max
	}
	return never
}

// skip passes the frames and gaps from x on that had finished by CSN n, in O(log n) of
// their count. It returns the next range [from, to) that a walk up to limit has to read
// word by word, and a CSN by which all that it passed had finished.
func (d *directory) skip(x, limit core.Xid, n uint64) (from, to core.Xid, passed uint64) {
	index, passed := d.firstAbove(uint64(x)>>d.shift, n)
	from, to = max(x, core.Xid(index<<d.shift)), limit
	if from < d.end() {
		to = min(limit, core.Xid((index+1)<<d.shift))
	}
	if !d.gapless() {
		if g := d.gapAt(from); g != nil && from >= d.end() {
			from = d.runEnd(g) + 1
		}
		for _, g := range [...]*gap{d.gap(d.gapsReached(n)), d.pending} {
			if g != nil {
				from = min(from, max(x, core.Xid(g.from.Load())))
			}
		}
		passed = max(passed, d.gapsUpTo(n))
	}
	if from == x {
		passed = 0
	}
	return min(from, limit), to, passed
}

// firstAbove returns the first index from this one on whose segment's lastCSN is above n,
// or one beyond the directory; and the largest lastCSN before it.
func (d *directory) firstAbove(index, n uint64) (found, passed uint64) {
	if t := &d.older; index < d.base && t.root != nil && t.holds(index) {
		if found, ok := t.firstAbove(t.root, t.height-1, index, n, &passed); ok {
			return found, passed
		}
	}
	for index = max(index, d.base); index-d.base < uint64(len(d.newest)); index++ {
		last := d.newest[index-d.base].lastCSN()
		if last > n {
			break
		}
		passed = max(passed, last)
	}
	return index, passed
}

// firstAbove is that of directory, within a node of the given level.
func (t *trie) firstAbove(in *node, level uint, index, n uint64, passed *uint64) (uint64, bool) {
	step := uint64(1) << (level * t.bits)
	for i := t.place(index, level); i < 1<<t.bits; i, index = i+1, index&^(step-1)+step {
		var last uint64
		if level == 0 {
			last = in.segment(i).lastCSN()
		} else if in.nodes[i] != nil {
			last = in.nodes[i].lastCSN
		}
		if last <= n {
			*passed = max(*passed, last)
		} else if level == 0 {
			return index, true
		} else if found, ok := t.firstAbove(in.nodes[i], level-1, index, n, passed); ok {
			return found, true
		}
	}
	return 0, false
}
