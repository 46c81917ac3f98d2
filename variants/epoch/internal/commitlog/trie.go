package commitlog

import (
	"cmp"
	"slices"
)

// A trie is a persistent radix tree that maps indices to segments. A change copies only the nodes on
// its path, so it costs O(log n) and leaves the old version intact. A trie without a root is empty.
type trie struct {
	root   *node
	bits   uint // the fan-out is 1<<bits
	height uint // the number of levels
}

// A node has child nodes, or on the lowest level segments.
type node struct {
	nodes    []*node
	segments []*Segment // has a single element if one merged segment fills the whole leaf
	withCSNs int        // how many segments below have CSNs
	lastCSN  uint64     // the largest lastCSN of the segments below
}

// segment returns the i-th segment of n, which is on the lowest level.
func (n *node) segment(i int) *Segment { return n.segments[i&(len(n.segments)-1)] }

// A change maps an index to a segment, or removes the index if s is nil.
type change struct {
	index uint64
	s     *Segment
}

func (c change) compare(with change) int { return cmp.Compare(c.index, with.index) }

// branch returns which child of a node on the given level leads to the index.
func (t *trie) branch(index uint64, level uint) int {
	return int(index >> (level * t.bits) & (1<<t.bits - 1))
}

// holds reports whether the tree is high enough for the index.
func (t *trie) holds(index uint64) bool { return index>>(t.height*t.bits) == 0 }

// get returns the segment with this index, or nil. It is inlined.
func (t *trie) get(index uint64) *Segment {
	n, shift := t.root, t.height*t.bits
	if index>>shift != 0 {
		return nil
	}
	for n != nil {
		if shift -= t.bits; shift == 0 {
			return n.segment(int(index))
		}
		n = n.nodes[int(index>>(shift&63))&(len(n.nodes)-1)]
	}
	return nil
}

// next does the search of [Directory.next] in the trie.
func (t *trie) next(index uint64, withCSNs bool) (uint64, *Segment) {
	if t.root == nil || !t.holds(index) || withCSNs && t.root.withCSNs == 0 {
		return 0, nil
	}
	return t.nextIn(t.root, t.height-1, index, withCSNs)
}

// nextIn does the search of [trie.next] below the node n, which is on the given level.
func (t *trie) nextIn(n *node, level uint, index uint64, withCSNs bool) (uint64, *Segment) {
	for i := t.branch(index, level); i < 1<<t.bits; i++ {
		if level == 0 {
			if s := n.segment(i); s != nil && (s.hasCSNs() || !withCSNs) {
				return index, s
			}
		} else if child := n.nodes[i]; child != nil && (child.withCSNs > 0 || !withCSNs) {
			if found, s := t.nextIn(child, level-1, index, withCSNs); s != nil {
				return found, s
			}
		}
		step := uint64(1) << (level * t.bits)
		index = (index/step + 1) * step
	}
	return 0, nil
}

// with returns a trie with these changes, which are in ascending order.
func (t *trie) with(changes []change) trie {
	next := *t
	if len(changes) == 0 {
		return next
	}
	for last := changes[len(changes)-1].index; next.root == nil && next.height == 0 || !next.holds(last); {
		if next.root != nil {
			root := &node{nodes: make([]*node, 1<<t.bits), withCSNs: next.root.withCSNs, lastCSN: next.root.lastCSN}
			root.nodes[0] = next.root
			next.root = root
		}
		next.height++
	}
	next.root = next.changed(next.root, next.height-1, changes)
	return next
}

// changed returns a copy of n with the changes applied, or nil if the copy is empty. All changes must lie in n's range.
func (t *trie) changed(n *node, level uint, changes []change) *node {
	next := &node{}
	switch {
	case level == 0:
		next.segments = make([]*Segment, 1<<t.bits)
		for i := range next.segments {
			if n != nil {
				next.segments[i] = n.segment(i)
			}
		}
		for _, c := range changes {
			next.segments[t.branch(c.index, 0)] = c.s
		}
	default:
		next.nodes = make([]*node, 1<<t.bits)
		if n != nil {
			copy(next.nodes, n.nodes)
		}
		for len(changes) > 0 {
			i, k := t.branch(changes[0].index, level), 1
			for k < len(changes) && t.branch(changes[k].index, level) == i {
				k++
			}
			next.nodes[i] = t.changed(next.nodes[i], level-1, changes[:k])
			changes = changes[k:]
		}
	}
	empty := true
	for _, child := range next.nodes {
		if child != nil {
			empty = false
			next.withCSNs += child.withCSNs
			next.lastCSN = max(next.lastCSN, child.lastCSN)
		}
	}
	for _, s := range next.segments {
		if s != nil {
			empty = false
			next.lastCSN = max(next.lastCSN, s.lastCSN())
			if s.hasCSNs() {
				next.withCSNs++
			}
		}
	}
	if empty {
		return nil
	}
	if level == 0 && !slices.ContainsFunc(next.segments, func(s *Segment) bool { return s != next.segments[0] }) {
		next.segments = []*Segment{next.segments[0]}
	}
	return next
}

// firstAbove does the search of [Directory.firstAbove] below a node on the given level.
func (t *trie) firstAbove(in *node, level uint, index, csn uint64, passed *uint64) (uint64, bool) {
	step := uint64(1) << (level * t.bits)
	for i := t.branch(index, level); i < 1<<t.bits; i, index = i+1, index&^(step-1)+step {
		var last uint64
		if level == 0 {
			last = in.segment(i).lastCSN()
		} else if in.nodes[i] != nil {
			last = in.nodes[i].lastCSN
		}
		if last <= csn {
			*passed = max(*passed, last)
		} else if level == 0 {
			return index, true
		} else if found, ok := t.firstAbove(in.nodes[i], level-1, index, csn, passed); ok {
			return found, true
		}
	}
	return 0, false
}
